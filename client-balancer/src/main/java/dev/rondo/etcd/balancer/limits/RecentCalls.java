package dev.rondo.etcd.balancer.limits;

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
}
