/**
 * Test support for Spring Boot applications that use etcd. Start with {@link
 * dev.rondo.etcd.spring.test.WithEtcd}, which gives a test its own etcd-compatible cluster.
 */
@NullMarked
package dev.rondo.etcd.spring.test;

import org.jspecify.annotations.NullMarked;
