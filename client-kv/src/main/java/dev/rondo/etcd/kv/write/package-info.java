/**
 * Sends writes, and adds guards, exactly-once protection and leases for the {@code ttl} option to
 * them. This package is internal.
 *
 * <p>Start with {@code WriteSender}. A write that needs several calls is represented by a {@code
 * WriteOperation}. {@code docs/decisions/writes.md} explains the design of guards and exactly-once
 * writes.
 *
 * <ul>
 *   <li>Guards are conditions that must hold for every write of a client. {@code GuardedTxn} adds
 *       them to a transaction, and {@code NestedOperations} works around the problems of the
 *       resulting nested transactions.
 *   <li>{@code LockedWrite} keeps an unanswered write under a lock from overwriting a later one.
 *   <li>{@code CheckedGets} keeps a failing get in a transaction from making the members of an old
 *       etcd cluster diverge.
 *   <li>{@code ExactlyOnceWrite} makes a write safe to retry by also updating a helper key, the
 *       {@code WriteSlot}. If that key is lost, {@code SlotHistory} finds out whether the write was
 *       applied.
 *   <li>{@code ExpiringWrite} and {@code TtlLeases} implement the {@code ttl} option. {@code
 *       LatestLeases} remembers each key's previous lease, so that it can be revoked.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.kv.write;

import org.jspecify.annotations.NullMarked;
