/**
 * The client for etcd leases. A lease makes keys temporary: when the lease is no longer renewed,
 * for example because its process has stopped, etcd deletes the keys that are attached to it.
 *
 * <p>Start with {@link dev.rondo.etcd.lease.LeaseClient#keep(java.time.Duration)}. It returns a
 * {@link dev.rondo.etcd.lease.KeptLease}, which the client renews until you close it. For keys that
 * must come back after an outage, use a {@link dev.rondo.etcd.lease.SelfHealingLease}.
 *
 * <p>For maintainers, the implementation has two parts:
 *
 * <ul>
 *   <li>{@code KeptLeaseHandle} implements {@code KeptLease} on top of the state machine {@code
 *       RenewedLease}. {@code LeaseRenewer} decides which leases of a connection share a stream.
 *       {@code RenewalStreams} sends their renewals, and fails over between members.
 *   <li>{@code RegrantingLease} implements {@code SelfHealingLease} by replacing each lost lease
 *       with a new one. It has one {@code KeyBinding} per bound key, which decides when to write
 *       the key again. A {@code BoundKeyWatch} tells a binding when its key may have changed.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.lease;

import org.jspecify.annotations.NullMarked;
