package dev.rondo.etcd.balancer.transport;

import java.util.HashSet;
import java.util.Set;

/**
 * Bounds the reads on one connection that are still in progress although their callers have given
 * up. Thread-safe.
 *
 * <p>A cancelled future completes at once, so nothing slows down a caller that starts and cancels
 * reads in a loop. gRPC's event loop reads no responses until it has written everything in its
 * queue, so such a caller could starve all other calls. Once {@link #LIMIT} reads are abandoned,
 * new reads therefore use another connection, or wait in the channel, where cancelling them costs
 * the event loop and etcd nothing. They wait until all abandoned reads have ended, because only an
 * empty queue lets the event loop read again.
 *
 * <p>A batch of gets counts only until it has been written. It is not cancelled at once, so it may
 * then wait a long time for a quorum, which must not hold back other reads.
 */
final class AbandonedReads {
  private static final int LIMIT = 16;

  private final Set<AttemptStream> reads = new HashSet<>(); // guarded by this
  private volatile boolean isOverloaded; // written under the lock

  synchronized void add(AttemptStream read) {
    reads.add(read);
    if (reads.size() >= LIMIT) {
      isOverloaded = true;
    }
  }

  /** Records that an attempt has ended, and returns whether the waiting reads may start now. */
  synchronized boolean remove(AttemptStream stream) {
    if (!reads.isEmpty() && reads.remove(stream) && reads.isEmpty() && isOverloaded) {
      isOverloaded = false;
      return true;
    }
    return false;
  }

  /**
   * Returns whether {@code attempt} must not start on this connection now. A hedged read may start,
   * because behind an L7 load balancer it is what ends a read that is stuck at a frozen member.
   */
  boolean holdsBack(CallAttempt attempt) {
    return isOverloaded && attempt.isRead() && !attempt.isHedge();
  }
}
