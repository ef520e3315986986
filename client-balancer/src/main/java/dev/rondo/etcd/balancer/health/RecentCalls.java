package dev.rondo.etcd.balancer.health;

import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The durations of the most recent successful calls of one kind, in nanoseconds. Any thread may add
 * a duration. There is no locking, because it does no harm if a reader misses the newest entries.
 */
public final class RecentCalls {
  private final long[] times; // a ring buffer
  private final AtomicLong count = new AtomicLong();

  RecentCalls(int capacity) {
    this.times = new long[capacity];
  }

  public void add(long took) {
    times[(int) (count.getAndIncrement() % times.length)] = took;
  }

  /** Returns the total number of calls recorded, including calls that have been overwritten. */
  public long count() {
    return count.get();
  }

  /**
   * Returns the average duration. Until the buffer is full, its empty entries count as 0, so a few
   * slow calls at startup have little weight.
   */
  long average() {
    long sum = 0;
    for (long time : times) {
      sum += time;
    }
    return sum / times.length;
  }

  /**
   * Returns statistics about the durations of the most recent calls.
   *
   * @param calls how many calls to look back, limited by the capacity
   * @param skipped how many of the newest of those calls to leave out
   */
  public LongSummaryStatistics latest(long calls, int skipped) {
    long end = count.get();
    var latest = new LongSummaryStatistics();
    for (long i = end - Math.min(calls, times.length); i < end - skipped; i++) {
      long time = times[Math.floorMod(i, times.length)];
      if (time > 0) { // 0 means that the entry is not visible to this thread yet
        latest.accept(time);
      }
    }
    return latest;
  }

  /**
   * Returns the second longest duration. The longest is ignored because that call may have been
   * delayed by class loading.
   */
  long secondLongest() {
    long longest = 0;
    long second = 0;
    for (long time : times) {
      second = Math.max(second, Math.min(longest, time));
      longest = Math.max(longest, time);
    }
    return second;
  }
}
