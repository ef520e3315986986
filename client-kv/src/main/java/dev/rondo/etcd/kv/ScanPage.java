package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.kv.range.PageSize;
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
  private final ScanOptions options;
  private final RangeReader.Page page;

  private ScanPage(RangeReader reader, ScanOptions options, RangeReader.Page page) {
    this.reader = reader;
    this.options = options;
    this.page = page;
  }

  /** Reads the first page of {@code range}. */
  static CompletableFuture<ScanPage> read(
      Calls calls, Namespace namespace, KeyRange range, ScanOptions options) {
    return read(
        new RangeReader(calls, namespace, OPERATION),
        range,
        options.revision,
        PageSize.first(options.pageSize),
        options);
  }

  private static CompletableFuture<ScanPage> read(
      RangeReader reader, KeyRange range, Revision revision, PageSize size, ScanOptions options) {
    return reader
        .calls()
        .observe(
            OPERATION,
            steps ->
                Operations.map(
                    OPERATION,
                    reader.with(steps).read(range, revision, size, options.isKeysOnly),
                    page -> new ScanPage(reader, options, page)));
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
    KeyRange rest = page.rest();
    if (rest == null) {
      throw new IllegalStateException(
          "next must not be called on the last page of a scan; check isLast() first");
    }
    return read(reader, rest, page.revision(), page.nextSize(), options);
  }

  @Override
  public String toString() {
    return "ScanPage[revision=%s, kvs=%s, isLast=%s]".formatted(revision(), kvs(), isLast());
  }
}
