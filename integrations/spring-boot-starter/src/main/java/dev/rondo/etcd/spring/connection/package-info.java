/**
 * Builds the client from {@code rondo.etcd.*}, for the bean and for the import alike. Start with
 * {@code EtcdFactory}.
 */
@NullMarked
package dev.rondo.etcd.spring.connection;

import org.jspecify.annotations.NullMarked;
