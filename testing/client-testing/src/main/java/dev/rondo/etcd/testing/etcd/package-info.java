/**
 * Runs etcd clusters as processes or containers, with members and links that can fail on request.
 *
 * <p>Start with {@link dev.rondo.etcd.testing.etcd.EtcdBackend}.
 */
@NullMarked
package dev.rondo.etcd.testing.etcd;

import org.jspecify.annotations.NullMarked;
