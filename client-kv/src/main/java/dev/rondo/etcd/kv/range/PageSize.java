package dev.rondo.etcd.kv.range;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.time.Durations;
import java.time.Duration;
import java.util.List;

/**
 * How many keys the next page of a large range has. For each page, etcd counts all keys that are
 * left, so pages are as large as arrive quickly.
 *
 * @param keys the maximum number of keys in the next page
 * @param maxKeys the maximum number of keys in any page
 * @param ceiling the maximum number of keys since a response was too large; it rises with each page
 * @param shortest how long the fastest page has taken, which is about what any page takes at least
 */
public record PageSize(int keys, int maxKeys, double ceiling, Duration shortest) {
  /** Values may be large, so the first page must be small. */
  private static final int FIRST = 100;

  /** A key takes about 400 bytes of heap while its page is converted, however short it is. */
  private static final long MAX_KEYS = Runtime.getRuntime().maxMemory() / 2048;

  /** How long the transfer of a page may take. */
  private static final Duration MAX_TIME = Duration.ofMillis(250);

  /** If a page of this size is late, etcd is slow, and more pages would only add to its work. */
  private static final long SMALL_BYTES = 256 << 10;

  /** The maximum growth, because a small page says little about a much larger one. */
  private static final int MAX_GROWTH = 8;

  private static final double CEILING_GROWTH = 1.25;
  private static final Duration UNMEASURED = Duration.ofDays(1);

  /** Returns the size of the first page. */
  public static PageSize first(int maxKeys) {
    return new PageSize(Math.min(FIRST, maxKeys), maxKeys, maxKeys, UNMEASURED);
  }

  /**
   * Returns the size of the page after {@code page}.
   *
   * @param bytes the size of its response
   * @param wantedBytes the size that the next response is to have at most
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
   * Returns the size after a response was too large. Large pages shrink quickly, because etcd reads
   * each of them in vain.
   */
  PageSize afterTooLarge() {
    int fewer = keys > FIRST ? keys / MAX_GROWTH : keys / 2;
    return new PageSize(fewer, maxKeys, fewer, shortest);
  }

  /** Returns this size, with at most {@code limit} keys in the next page only. */
  PageSize atMost(long limit) {
    return new PageSize((int) Math.min(keys, limit), maxKeys, ceiling, shortest);
  }

  /** Returns the size after a timeout, which a page of the same size may meet again and again. */
  public PageSize afterTimeout() {
    return new PageSize(Math.max(1, Math.min(FIRST, keys / 2)), maxKeys, ceiling, UNMEASURED);
  }
}
