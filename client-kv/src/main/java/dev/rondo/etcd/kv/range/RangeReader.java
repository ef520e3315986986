package dev.rondo.etcd.kv.range;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads large ranges page by page, all pages at one revision. Used by scans, by caches, and by
 * watches that missed changes. Immutable.
 */
public final class RangeReader {
  /**
   * The maximum size of the response for a page with more than one key. The client aims at half of
   * the limit when it chooses the number of keys, because values differ in size.
   */
  private static final int MAX_PAGE_BYTES = 16 << 20;

  /**
   * A page of a range.
   *
   * @param header the response header
   * @param revision the revision at which this page was read; the remaining pages must be read at
   *     the same revision
   * @param kvs the keys in this page, in key order
   * @param count the total number of keys in this page and all remaining pages
   * @param rest the part of the range that comes after this page; null on the last page
   * @param nextSize the size of the next page
   */
  public record Page(
      ResponseHeader header,
      Revision revision,
      List<KeyValue> kvs,
      long count,
      @Nullable KeyRange rest,
      PageSize nextSize) {
    /** Returns whether this is the last page. */
    public boolean isLast() {
      return rest == null;
    }
  }

  private final Calls calls;
  private final Namespace namespace;
  private final Rpc<RangeRequest, RangeResponse> rpc;

  /**
   * Creates a reader.
   *
   * @param operation the name of the operation in exceptions
   */
  public RangeReader(Calls calls, Namespace namespace, String operation) {
    this.calls = calls;
    this.namespace = namespace;
    this.rpc = Rpcs.Kv.GET.named(operation);
  }

  /** Returns the {@link Calls} through which this reader sends its requests. */
  public Calls calls() {
    return calls;
  }

  /** Returns a copy of this reader that sends its requests through {@code others}. */
  public RangeReader with(Calls others) {
    return new RangeReader(others, namespace, rpc.operation());
  }

  /**
   * Reads the first page of {@code range}. To read the next page, call this method with the
   * {@linkplain Page#rest rest} of the previous page.
   *
   * <p>If the response is too large, the page is read again with fewer keys. So the read fails with
   * {@code RESPONSE_TOO_LARGE} only if a single key with its value is too large.
   *
   * @param revision the revision to read at, or {@link Revision#NONE} for the newest
   * @param isKeysOnly whether to omit the values
   */
  public CompletableFuture<Page> read(
      KeyRange range, Revision revision, PageSize size, boolean isKeysOnly) {
    RangeRequest request =
        request(namespace, range)
            .setLimit(size.keys())
            .setKeysOnly(isKeysOnly)
            .setRevision(revision.value())
            .build();
    long start = calls.scheduler().nanoTime();
    var limited = size.keys() > 1 ? rpc.limitedTo(maxPageBytes()) : rpc;
    CompletableFuture<Page> page =
        calls.call(limited, request, response -> page(range, revision, response, size, start));
    return Operations.chain(
        rpc.operation(),
        page,
        (read, failure) ->
            read == null && hasCode(failure, Code.RESPONSE_TOO_LARGE) && size.keys() > 1
                ? read(range, revision, size.afterTooLarge(), isKeysOnly)
                : page);
  }

  private int maxPageBytes() {
    return Math.min(MAX_PAGE_BYTES, calls.affordableResponseBytes());
  }

  /** Returns the size of a key and its value, in bytes. */
  public static long size(KeyValue kv) {
    return (long) kv.key().size() + kv.value().size();
  }

  /** Returns a request for all keys in a range of {@code namespace}. */
  public static RangeRequest.Builder request(Namespace namespace, KeyRange range) {
    KeyRange keys = namespace.addPrefix(range);
    return RangeRequest.newBuilder()
        .setKey(Wire.bytes(keys.start()))
        .setRangeEnd(Wire.bytes(keys.end()));
  }

  private Page page(
      KeyRange range, Revision asked, RangeResponse response, PageSize size, long start) {
    Duration took = calls.scheduler().since(start);
    Revision revision = revisionOf(response, asked);
    List<KeyValue> kvs =
        response.getKvsList().stream()
            .map(kv -> namespace.removePrefix(Wire.keyValue(kv), rpc.operation()))
            .toList();
    KeyRange rest = response.getMore() ? after(kvs, range) : null;
    return new Page(
        Wire.header(response.getHeader()),
        revision,
        kvs,
        response.getCount(),
        rest,
        size.after(kvs, took, response.getSerializedSize(), maxPageBytes() / 2));
  }

  private static Revision revisionOf(RangeResponse response, Revision asked) {
    return asked.equals(Revision.NONE) ? Wire.revision(response.getHeader().getRevision()) : asked;
  }

  /**
   * Returns the rest of {@code range}. It starts with the last key plus a zero byte, which is the
   * next possible key.
   */
  private KeyRange after(List<KeyValue> kvs, KeyRange range) {
    if (kvs.isEmpty()) {
      throw MalformedResponse.exception(rpc.operation(), "a page without keys is not the last one");
    }
    return new KeyRange(KeyRanges.successor(kvs.get(kvs.size() - 1).key()), range.end());
  }

  /**
   * Reads at most one key, without its value. Fails if the caller has no permission to read the
   * range.
   */
  public CompletableFuture<Page> readAnyKey(KeyRange range) {
    return read(range, Revision.NONE, PageSize.first(1), true);
  }

  /**
   * Returns the current revision of whichever member answers. This method makes a serializable read
   * of {@code key}, so it works even if the cluster has no leader.
   */
  public CompletableFuture<Revision> localRevision(Bytes key) {
    return readLocally(KeyRange.key(key), Revision.NONE);
  }

  /**
   * Reads a range at a revision from whichever member answers, without a quorum, and returns that
   * member's current revision. Fails if that member has compacted the revision.
   */
  public CompletableFuture<Revision> readLocally(KeyRange range, Revision revision) {
    RangeRequest request =
        request(namespace, range)
            .setRevision(revision.value())
            .setSerializable(true)
            .setCountOnly(true)
            .setLimit(
                calls.scheduler().uniqueId() >>> 2) // a unique limit bypasses grpc-proxy's cache
            .build();
    return calls.call(
        Rpcs.Kv.LOCAL_GET.named(rpc.operation()),
        request,
        response -> Wire.revision(response.getHeader().getRevision()));
  }

  /** Counts the keys in a range at a revision. */
  public CompletableFuture<Long> count(KeyRange range, Revision revision) {
    RangeRequest request =
        request(namespace, range).setRevision(revision.value()).setCountOnly(true).build();
    return calls.call(rpc, request, RangeResponse::getCount);
  }

  /**
   * A summary of how a range has changed since an earlier revision.
   *
   * @param revision the revision at which the range was read
   * @param hasPuts whether any key in the range was written after the earlier revision
   * @param count the total number of keys in the range, which reveals deletes when it is compared
   *     with the earlier number
   */
  record Changes(Revision revision, boolean hasPuts, long count) {
    /** Combines this summary with that of another range, which was read at the same revision. */
    Changes plus(Changes other) {
      return new Changes(revision, hasPuts || other.hasPuts, count + other.count);
    }
  }

  /**
   * Reads a summary of how a range has changed since revision {@code then}.
   *
   * @param revision the revision to read at, or {@link Revision#NONE} for the newest
   */
  CompletableFuture<Changes> changesAfter(KeyRange range, Revision then, Revision revision) {
    RangeRequest anyPut =
        request(namespace, range)
            .setRevision(revision.value())
            .setMinModRevision(then.next().value())
            .setLimit(1)
            .setKeysOnly(true)
            .build();
    return calls.call(
        rpc,
        anyPut,
        response ->
            new Changes(
                revisionOf(response, revision), response.getKvsCount() > 0, response.getCount()));
  }
}
