package dev.rondo.etcd.balancer.limits;

import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The times of the latest successful calls of one kind. Any thread may add one, and a time that is
 * not visible yet is harmless.
 */
public final class RecentCalls {
  private final long[] times; // a ring
  private final AtomicLong count = new AtomicLong();

  public RecentCalls(int capacity) {
    this.times = new long[capacity];
  }

  public void add(long took) {
    times[(int) (count.getAndIncrement() % times.length)] = took;
  }

  /** Returns the number of calls so far. */
  public long count() {
    return count.get();
  }

  /** Returns the average. Calls that are missing count as quick, so a slow start weighs little. */
  public long average() {
    long sum = 0;
    for (long time : times) {
      sum += time;
    }
    return sum / times.length;
  }

  /** Summarizes the times of so many latest calls, as far as they are kept, but the last few. */
  public LongSummaryStatistics latest(long calls, int skipped) {
    long end = count.get();
    var latest = new LongSummaryStatistics();
    for (long i = end - Math.min(calls, times.length); i < end - skipped; i++) {
      long time = times[Math.floorMod(i, times.length)];
      if (time > 0) { // or else it is not visible yet
        latest.accept(time);
      }
    }
    return latest;
  }

  /** Returns the longest time but one. The longest call may have loaded classes. */
  public long secondLongest() {
    long longest = 0;
    long second = 0;
    for (long time : times) {
      second = Math.max(second, Math.min(longest, time));
      longest = Math.max(longest, time);
    }
    return second;
  }
}
