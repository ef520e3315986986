package dev.rondo.etcd.coordination;

import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntToLongFunction;

/**
 * Hands out the IDs of a block that a counter has reserved. Thread-safe.
 *
 * <p>Processes that start from one memory image all have the same block. To them, the time between
 * taking the image and starting from it looks like a gap between two calls, so a block is discarded
 * after any such gap. The gap is measured by the wall clock, because the monotonic clock may stand
 * still in an image.
 */
final class ReservedIds {
  private static final Duration MAX_GAP = Duration.ofSeconds(3);

  private final Scheduler scheduler;
  private final ReentrantLock lock = new ReentrantLock();

  // The following fields are guarded by lock.
  private long firstId;
  private long nextId;
  private long endId; // exclusive
  private Instant lastCall = Instant.EPOCH;

  // Limits the size of the next block after a gap, so that a process that rarely needs an ID does
  // not use up a whole block for each one.
  private long maxSize = Integer.MAX_VALUE;

  ReservedIds(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /**
   * Returns the next ID.
   *
   * @param block the largest number of IDs to reserve
   * @param reserve reserves the given number of IDs, and returns the last of them
   */
  long next(int block, IntToLongFunction reserve) {
    lock.lock();
    try {
      Instant now = scheduler.now();
      if (nextId != firstId && Duration.between(lastCall, now).abs().compareTo(MAX_GAP) > 0) {
        maxSize = nextId - firstId;
        endId = nextId;
      }
      if (nextId == endId) {
        int size = (int) Math.min(block, maxSize);
        endId = reserve.applyAsLong(size) + 1;
        firstId = endId - size;
        nextId = firstId;
        maxSize = Math.min(2 * maxSize, Integer.MAX_VALUE);
      }
      lastCall = now;
      return nextId++;
    } finally {
      lock.unlock();
    }
  }
}
