/**
 * Internal: the gRPC streams that carry lease renewals. These classes know leases only by their
 * IDs. Start with {@link dev.rondo.etcd.lease.stream.RenewalStream}.
 */
@NullMarked
package dev.rondo.etcd.lease.stream;

import org.jspecify.annotations.NullMarked;
