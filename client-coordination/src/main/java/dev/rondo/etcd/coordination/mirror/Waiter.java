package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;

/**
 * A contender that has put its key, and waits on a {@link QueueMirror}. The mirror runs at most one
 * of the callbacks, at most once.
 *
 * @param keysAhead how many keys etcd counted in the queue just before it put {@code key}
 * @param onHandover runs when a {@link Handover} has shown that the contender holds the lock
 * @param onTurn runs when the mirror has no key ahead of {@code key} any more. The contender still
 *     has to check that its own key exists
 * @param onDoubt runs if the mirror cannot tell, so the contender has to read the queue itself
 */
public record Waiter(
    Bytes key,
    Revision created,
    LeaseId lease,
    long keysAhead,
    Runnable onHandover,
    Runnable onTurn,
    Runnable onDoubt) {
  /** Returns whether {@code stored} is the waiter's key, as the waiter has put it. */
  boolean owns(KeyValue stored) {
    return stored.createRevision().equals(created) && stored.lease().equals(lease);
  }
}
