package dev.rondo.etcd.balancer.latency;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The times of the latest reads on one {@link ReadPath}, and when a read is late by their measure:
 * after twice their 99th percentile.
 *
 * <p>Many threads record reads, and a time that is not visible yet is harmless. The rest is used in
 * gRPC's synchronization context.
 */
public final class RecentReads {
  private static final int CAPACITY = 256;
  private static final int MIN_SIZE = 8;

  /** Any busy machine delays a read by less than this now and then. */
  private static final long MIN_NANOS = Duration.ofMillis(10).toNanos();

  /** Reads that have waited for an election raise the limit no further, unless most have. */
  private static final long USUAL_MAX_NANOS = Duration.ofMillis(500).toNanos();

  private final long[] times = new long[CAPACITY]; // a ring
  private final AtomicLong count = new AtomicLong();
  private long countAtUpdate;
  private long lateAfter = USUAL_MAX_NANOS;

  /** Records a successful read. */
  public void add(long nanos) {
    times[(int) (count.getAndIncrement() % CAPACITY)] = nanos;
  }

  /** Returns the number of reads so far. */
  public long count() {
    return count.get();
  }

  /** Returns the nanoseconds after which a read is late. */
  public long lateAfter() {
    long now = count.get();
    int size = (int) Math.min(now, CAPACITY);
    if (size >= MIN_SIZE
        && now - countAtUpdate > size / 32) { // sorting after each read would be wasteful
      countAtUpdate = now;
      long[] sorted = Arrays.copyOf(times, size);
      Arrays.sort(sorted);
      long high = sorted[size - 2 - size / 200]; // never the highest, which may have loaded classes
      long max = Math.max(USUAL_MAX_NANOS, 2 * sorted[size / 2]);
      lateAfter = Math.max(MIN_NANOS, Math.min(2 * high, max));
    }
    return lateAfter;
  }
}
