package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.coordination.shared.KeyIdentity;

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
    KeyIdentity identity,
    long keysAhead,
    Runnable onHandover,
    Runnable onTurn,
    Runnable onDoubt) {}
