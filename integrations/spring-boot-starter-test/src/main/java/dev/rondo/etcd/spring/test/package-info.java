/**
 * An etcd-compatible cluster for tests with Spring Boot; see {@link
 * dev.rondo.etcd.spring.test.WithEtcd}.
 */
@NullMarked
package dev.rondo.etcd.spring.test;

import org.jspecify.annotations.NullMarked;
