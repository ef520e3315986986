/**
 * Sends writes: with guards, exactly once, or both. Not for users.
 *
 * <p>Start with {@code WriteSender}. A write that needs several calls is a {@code WriteOperation}.
 *
 * <ul>
 *   <li>How is a write guarded? {@code GuardedTxn} and {@code NestedOperations}; see {@code
 *       docs/decisions/writes.md}.
 *   <li>How is it applied exactly once? {@code ExactlyOnceWrite}, {@code WriteSlot} and {@code
 *       SlotHistory}; see {@code docs/decisions/writes.md}.
 *   <li>How does a key get a time to live? {@code ExpiringWrite} and {@code TtlLeases}. {@code
 *       LatestLeases} finds the lease that it had before.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.kv.write;

import org.jspecify.annotations.NullMarked;
