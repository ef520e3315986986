/**
 * The entry point to Rondo, a Java client for etcd v3. Start with {@link dev.rondo.etcd.Etcd},
 * which connects to a cluster and provides the clients for keys, leases, coordination and cluster
 * administration.
 */
@NullMarked
package dev.rondo.etcd;

import org.jspecify.annotations.NullMarked;
