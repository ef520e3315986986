package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.kv.range.RangeCursor;
import dev.rondo.etcd.kv.range.RangeReader;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One page of an asynchronous scan over a large range; see {@link AsyncKvClient#scan}. A page is
 * immutable, so you can call {@link #next} on it more than once, for example after a failure.
 *
 * <p>All pages of a scan are read at the same {@link #revision}, so later writes are not visible.
 * If that revision is compacted before the last page is read, the scan fails with {@code
 * COMPACTED}.
 *
 * <pre>{@code
 * CompletableFuture<Void> printAll(ScanPage page) {
 *   page.kvs().forEach(order -> System.out.println(order.key().utf8()));
 *   return page.isLast()
 *       ? CompletableFuture.completedFuture(null)
 *       : page.next().thenCompose(this::printAll);
 * }
 * }</pre>
 */
public final class ScanPage {
  private static final String OPERATION = "scan";

  private final RangeReader reader;
  private final RangeReader.Page page;

  private ScanPage(RangeReader reader, RangeReader.Page page) {
    this.reader = reader;
    this.page = page;
  }

  /** Reads the first page of {@code range}. */
  static CompletableFuture<ScanPage> read(
      Calls calls, Namespace namespace, KeyRange range, ScanOptions options) {
    var withValues = new RangeReader(calls, namespace, OPERATION);
    RangeReader reader = options.isKeysOnly ? withValues.keysOnly() : withValues;
    int maxKeys = options.isPageSizeSet() ? options.pageSize : reader.safePageKeys();
    RangeCursor start = RangeCursor.start(range, options.revision, maxKeys);
    return read(reader, start);
  }

  private static CompletableFuture<ScanPage> read(RangeReader reader, RangeCursor cursor) {
    return reader
        .calls()
        .observe(
            OPERATION,
            steps ->
                Operations.map(
                    OPERATION,
                    reader.with(steps).read(cursor),
                    page -> new ScanPage(reader, page)));
  }

  /** Returns the keys of this page, in key order. */
  public List<KeyValue> kvs() {
    return page.kvs();
  }

  /** Returns the revision at which all pages of the scan are read. */
  public Revision revision() {
    return page.revision();
  }

  /** Returns whether this is the last page. */
  public boolean isLast() {
    return page.isLast();
  }

  /**
   * Reads the next page.
   *
   * @throws IllegalStateException if this is the last page
   */
  public CompletableFuture<ScanPage> next() {
    if (isLast()) {
      throw new IllegalStateException(
          "next must not be called on the last page of a scan; check isLast() first");
    }
    return read(reader, page.rest());
  }

  @Override
  public String toString() {
    return "ScanPage[revision=%s, kvs=%s, isLast=%s]".formatted(revision(), kvs(), isLast());
  }
}
