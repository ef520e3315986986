package dev.rondo.etcd.kv.range;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.time.Durations;
import java.time.Duration;
import java.util.List;

/**
 * Decides how many keys to request for the next page of a large range. etcd counts all remaining
 * keys for each page, so small pages are expensive. Pages therefore grow for as long as they arrive
 * quickly and fit into memory. Immutable.
 *
 * @param keys the maximum number of keys in the next page
 * @param maxKeys the maximum number of keys in any page
 * @param ceiling a temporary limit on the number of keys, which is lowered when a response is too
 *     large, and rises again with each page
 * @param shortest the time that the fastest page took. It serves as an estimate of a request's
 *     fixed cost, and any additional time counts as transfer time.
 */
public record PageSize(int keys, int maxKeys, double ceiling, Duration shortest) {
  /** The number of keys in the first page. It is small, because the values may be large. */
  private static final int FIRST = 100;

  /**
   * The maximum number of keys in a page, which depends on the heap size. While a page is being
   * converted, each key takes about 400 bytes of heap, however short the key is.
   */
  private static final long MAX_KEYS = Runtime.getRuntime().maxMemory() / 2048;

  /** The target for the longest time that the transfer of a page should take. */
  private static final Duration MAX_TIME = Duration.ofMillis(250);

  /**
   * The size below which pages do not shrink just because they are slow. If so little data takes a
   * long time, etcd itself is slow, and more pages would only add to its work.
   */
  private static final long SMALL_BYTES = 256 << 10;

  /**
   * The maximum factor by which the size grows from one page to the next. It is limited because the
   * time for a small page says little about a much larger one.
   */
  private static final int MAX_GROWTH = 8;

  private static final double CEILING_GROWTH = 1.25;
  private static final Duration UNMEASURED = Duration.ofDays(1);

  /** Returns the size of the first page. */
  public static PageSize first(int maxKeys) {
    return new PageSize(Math.min(FIRST, maxKeys), maxKeys, maxKeys, UNMEASURED);
  }

  /**
   * Returns the size of the page that follows {@code page}.
   *
   * @param took the time that it took to read {@code page}
   * @param bytes the size of the response that contained {@code page}
   * @param wantedBytes the target for the maximum size of the next response
   */
  PageSize after(List<KeyValue> page, Duration took, long bytes, long wantedBytes) {
    Duration base = Durations.min(took, shortest);
    long transfer = Math.max(1, took.minus(base).toNanos());
    long small = Math.min(keys, SMALL_BYTES * page.size() / Math.max(1, bytes));
    long inTime = Math.max(small, MAX_TIME.toNanos() * page.size() / transfer);
    long inMemory = Math.min(MAX_KEYS, wantedBytes * page.size() / Math.max(1, bytes));
    double raised = Math.min(maxKeys, ceiling * CEILING_GROWTH);
    long grown = Math.min((long) raised, (long) MAX_GROWTH * keys);
    long next = Math.min(grown, Math.min(inTime, inMemory));
    return new PageSize((int) Math.max(1, next), maxKeys, raised, base);
  }

  /**
   * Returns the size to retry with after a response was too large. Large pages shrink by a larger
   * factor, because each failed attempt makes etcd read the whole page for nothing.
   */
  PageSize afterTooLarge() {
    int fewer = keys > FIRST ? keys / MAX_GROWTH : keys / 2;
    return new PageSize(fewer, maxKeys, fewer, shortest);
  }

  /** Returns this size, with at most {@code limit} keys in the next page only. */
  PageSize atMost(long limit) {
    return new PageSize((int) Math.min(keys, limit), maxKeys, ceiling, shortest);
  }

  /**
   * Returns a much smaller size to retry with after a timeout, because a page of the same size
   * could time out again and again.
   */
  public PageSize afterTimeout() {
    return new PageSize(Math.max(1, Math.min(FIRST, keys / 2)), maxKeys, ceiling, UNMEASURED);
  }
}
