package dev.rondo.etcd.kv.batch;

import java.util.concurrent.TimeUnit;

/**
 * How much a {@link BulkCall} may have in flight. Not safe for use by many threads.
 *
 * <p>For each put with a lease, etcd may check the user's permission for all keys of that lease,
 * and applies no other write meanwhile. So a window for such puts begins small, and grows only
 * while they are quick.
 */
final class BulkWindow {
  private static final int MIN_CALLS = 4;
  private static final int MAX_CALLS = 4 * BatchLimits.MAX_OPERATIONS;

  /** How much longer than the quickest batch another one may take. */
  private static final long MAX_DELAY = TimeUnit.MILLISECONDS.toNanos(100);

  private int leasedPuts = MIN_CALLS;
  private long shortest = Long.MAX_VALUE; // includes the time of the network and the disk

  /** Returns how many requests like this one may be in flight. */
  int calls(KeyRequest<?> request) {
    return request.hasLease() ? leasedPuts : MAX_CALLS;
  }

  /** Returns how many batches of such requests may be in flight. */
  int batches(KeyRequest<?> request) {
    return Math.max(1, calls(request) / BatchLimits.MAX_OPERATIONS);
  }

  /** Notes how long a batch has taken. */
  void batchEnded(long nanos) {
    shortest = Math.min(shortest, nanos);
    long fitting = leasedPuts * MAX_DELAY / Math.max(1, nanos - shortest);
    leasedPuts = (int) Math.max(MIN_CALLS, Math.min(fitting, Math.min(MAX_CALLS, 2 * leasedPuts)));
  }
}
