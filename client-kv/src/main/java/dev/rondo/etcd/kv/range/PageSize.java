package dev.rondo.etcd.kv.range;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import java.time.Duration;
import java.util.List;

/**
 * Decides how many keys to request for the next page of a large range, and how many pages to
 * request at the same time. Immutable.
 *
 * @param keys the maximum number of keys in the next page
 * @param concurrentRequests how many pages to request at the same time
 * @param maxKeys the maximum number of keys in any page
 * @param ceiling a temporary limit on the number of keys, which is lowered when a response is too
 *     large, and rises again with each page
 * @param shortest the time that the fastest page took. It serves as an estimate of a request's
 *     fixed cost, and any additional time counts as transfer time.
 */
public record PageSize(
    int keys, int concurrentRequests, int maxKeys, double ceiling, Duration shortest) {
  /** The number of keys in the first page. It is small, because the values may be large. */
  private static final int FIRST = 100;

  /**
   * The most keys whose values one request may make etcd load. etcd cannot limit a response by its
   * size, and the size of earlier values says nothing about the next ones, so only this number
   * bounds the memory that a page takes in etcd.
   */
  public static final int MAX_LOADED_KEYS = 400;

  /** The most keys in a page that etcd serves from its index, without loading any value. */
  static final int MAX_INDEXED_KEYS = 2_000;

  /** How many pages are requested at the same time, to make up for their small size. */
  private static final int CONCURRENT_REQUESTS = 3;

  /**
   * The most keys in a page, whatever the application has asked for. While a page is being
   * converted, each key takes about 400 bytes of heap, however short the key is.
   */
  private static final long MAX_KEYS = Runtime.getRuntime().maxMemory() / 4096;

  // The size of a section; see UnreadRange. Larger sections make etcd count more keys for each
  // page. Smaller ones need more requests, because the last page of a section is not full.
  private static final long MIN_SECTION_KEYS = 3_000;
  private static final long SECTION_PAGES = 4;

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
  static PageSize first(int maxKeys) {
    int most = (int) Math.min(maxKeys, MAX_KEYS);
    return new PageSize(Math.min(FIRST, most), 1, most, most, UNMEASURED);
  }

  /**
   * Returns the size of the page that follows {@code page}.
   *
   * @param took the time that it took to read {@code page}
   * @param bytes the size of the response that contained {@code page}
   * @param wantedBytes the target for the maximum size of the next responses together
   */
  PageSize after(List<KeyValue> page, Duration took, long bytes, long wantedBytes) {
    if (page.isEmpty()) {
      return this;
    }
    Duration base = Durations.min(took, shortest);
    long transfer = Math.max(1, took.minus(base).toNanos());
    long small = Math.min(keys, SMALL_BYTES * page.size() / Math.max(1, bytes));
    long inTime = Math.max(small, MAX_TIME.toNanos() * page.size() / transfer);
    long inMemory = wantedBytes * page.size() / Math.max(1, bytes);
    double raised = Math.min(maxKeys, ceiling * CEILING_GROWTH);
    long grown = Math.min((long) raised, (long) MAX_GROWTH * keys);
    long next = Math.min(grown, Math.min(inTime, inMemory));
    // Concurrent pages help only if nothing but maxKeys keeps a page small.
    boolean isConcurrent = next == maxKeys && CONCURRENT_REQUESTS * next <= inMemory;
    int requests = isConcurrent ? CONCURRENT_REQUESTS : 1;
    return new PageSize((int) Math.max(1, next), requests, maxKeys, raised, base);
  }

  /** Returns whether this size requests fewer keys at a time than {@code other}. */
  boolean isSmallerThan(PageSize other) {
    return (long) keys * concurrentRequests < (long) other.keys * other.concurrentRequests;
  }

  /** Returns the target for the number of keys in a {@linkplain UnreadRange section}. */
  long sectionKeys() {
    return Math.max(MIN_SECTION_KEYS, SECTION_PAGES * keys);
  }

  /**
   * Returns the size to retry with after a response was too large. Large pages shrink by a larger
   * factor, because each failed attempt makes etcd read the whole page for nothing.
   */
  PageSize afterTooLarge() {
    int fewer = keys > FIRST ? keys / MAX_GROWTH : keys / 2;
    return new PageSize(fewer, 1, maxKeys, fewer, shortest);
  }

  /** Returns this size, with at most {@code limit} keys in the next page only. */
  PageSize atMost(long limit) {
    return keys <= limit ? this : new PageSize((int) limit, 1, maxKeys, ceiling, shortest);
  }

  /**
   * Returns a much smaller size to retry with after a timeout, because a page of the same size
   * could time out again and again.
   */
  public PageSize afterTimeout() {
    return new PageSize(Math.max(1, Math.min(FIRST, keys / 2)), 1, maxKeys, ceiling, UNMEASURED);
  }
}
