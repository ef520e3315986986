/**
 * Internal: renews a lease once with a separate call, outside the shared renewal streams. See
 * {@link dev.rondo.etcd.lease.single.SingleRenewal}.
 */
@NullMarked
package dev.rondo.etcd.lease.single;

import org.jspecify.annotations.NullMarked;
