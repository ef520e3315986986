/**
 * Builds the client from the {@code rondo.etcd.*} properties. Both the {@code Etcd} bean and the
 * configuration import use this package. Start with {@code EtcdFactory}.
 */
@NullMarked
package dev.rondo.etcd.spring.connection;

import org.jspecify.annotations.NullMarked;
