package dev.rondo.etcd.kv.batch;

import java.util.concurrent.TimeUnit;

/**
 * Limits how many requests and batches a {@link BulkCall} has in flight. Not thread-safe.
 *
 * <p>The limit is fixed, except for puts with a lease. For each such put, etcd may check the user's
 * permission for all keys attached to that lease, and applies no other write in the meantime. So
 * the window for those puts starts small, and grows only while etcd responds quickly.
 */
final class BulkWindow {
  private static final int MIN_CALLS = 4;
  private static final int MAX_CALLS = 4 * BatchLimits.MAX_OPERATIONS;

  /**
   * How much longer than the fastest batch so far a batch may take. If a batch takes longer than
   * that, the window for puts with a lease shrinks.
   */
  private static final long MAX_DELAY = TimeUnit.MILLISECONDS.toNanos(100);

  private int leasedPuts = MIN_CALLS;
  private long shortest = Long.MAX_VALUE; // fastest batch: the baseline for network and disk

  /** Returns how many requests of the same type as {@code request} may be in flight. */
  int calls(KeyRequest<?> request) {
    return request.hasLease() ? leasedPuts : MAX_CALLS;
  }

  /** Returns how many batches of requests of the same type as {@code request} may be in flight. */
  int batches(KeyRequest<?> request) {
    return Math.max(1, calls(request) / BatchLimits.MAX_OPERATIONS);
  }

  /** Adjusts the window for puts with a lease, given how long a batch has taken. */
  void batchEnded(long nanos) {
    shortest = Math.min(shortest, nanos);
    long fitting = leasedPuts * MAX_DELAY / Math.max(1, nanos - shortest);
    leasedPuts = (int) Math.max(MIN_CALLS, Math.min(fitting, Math.min(MAX_CALLS, 2 * leasedPuts)));
  }
}
