/**
 * Leases: keys that are deleted when the process that wrote them stops.
 *
 * <p>Start with {@link dev.rondo.etcd.lease.LeaseClient#keep(java.time.Duration)}. It returns a
 * {@link dev.rondo.etcd.lease.KeptLease}, which is renewed until it is closed.
 *
 * <p>Internally:
 *
 * <ul>
 *   <li>Behind a {@code KeptLeaseHandle} is the state machine {@code RenewedLease}. {@code
 *       LeaseRenewer} decides which leases of a connection share a stream, and {@code
 *       RenewalStreams} renews them at one member after another.
 *   <li>A {@code RegrantingLease} has one kept lease after another, and a {@code KeyBinding} for
 *       each bound key, which decides when the key is put again. {@code BoundKeyWatcher} says when
 *       to look.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.lease;

import org.jspecify.annotations.NullMarked;
