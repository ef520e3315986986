/**
 * Turns the keys of one revision into a property source, without any call to etcd. Start with
 * {@code EtcdPropertySource}.
 */
@NullMarked
package dev.rondo.etcd.spring.source;

import org.jspecify.annotations.NullMarked;
