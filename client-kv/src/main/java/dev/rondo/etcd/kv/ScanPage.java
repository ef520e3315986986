package dev.rondo.etcd.kv;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;

import dev.rondo.etcd.api.Code;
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
import java.util.function.Function;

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
    return observed(reader, steps -> steps.read(start));
  }

  private static CompletableFuture<ScanPage> observed(
      RangeReader reader, Function<RangeReader, CompletableFuture<RangeReader.Page>> read) {
    return reader
        .calls()
        .observe(
            OPERATION,
            steps ->
                Operations.map(
                    OPERATION, read.apply(reader.with(steps)), page -> new ScanPage(reader, page)));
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
    return observed(reader, this::readNext);
  }

  /**
   * A page with unexpectedly large values can take longer than the timeout on a slow network. So if
   * no outage explains a timeout, this method tries once more with fewer keys.
   */
  private CompletableFuture<RangeReader.Page> readNext(RangeReader steps) {
    RangeCursor rest = page.rest();
    CompletableFuture<RangeReader.Page> next = steps.read(rest);
    return Operations.chain(
        OPERATION,
        next,
        (read, failure) ->
            hasCode(failure, Code.DEADLINE_EXCEEDED)
                    && rest.size().keys() > 1
                    && steps.calls().outageReason().isEmpty()
                ? steps.read(rest.with(rest.size().afterTimeout()))
                : next);
  }

  @Override
  public String toString() {
    return "ScanPage[revision=%s, kvs=%s, isLast=%s]".formatted(revision(), kvs(), isLast());
  }
}
