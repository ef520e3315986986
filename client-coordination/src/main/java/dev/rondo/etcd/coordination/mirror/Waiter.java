package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;

/**
 * A contender that has put its key, and waits on a {@link QueueMirror}. The mirror runs at most one
 * of the two callbacks, at most once.
 *
 * @param keysAhead how many keys etcd counted in the queue just before it put {@code key}
 * @param onTurn runs when {@code key} has become the oldest key, so no other contender is ahead
 * @param onDoubt runs if the mirror cannot tell, so the contender has to read the queue itself
 */
public record Waiter(
    Bytes key,
    Revision created,
    LeaseId lease,
    long keysAhead,
    Runnable onTurn,
    Runnable onDoubt) {}
