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
  /** Pages are planned for half of their limit, because values differ in size. */
  private static final int MAX_PAGE_BYTES = 16 << 20;

  /**
   * A page of a range.
   *
   * @param header the header of the response
   * @param revision the revision of this page, at which the rest must be read as well
   * @param kvs the keys of this page, in key order
   * @param count the number of keys in this page and the rest
   * @param rest the range after this page; null on the last page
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

  /** Returns the calls that this reader makes. */
  public Calls calls() {
    return calls;
  }

  /** Returns the same reader with other calls. */
  public RangeReader with(Calls others) {
    return new RangeReader(others, namespace, rpc.operation());
  }

  /**
   * Reads the first page of {@code range}, which may be the {@linkplain Page#rest rest} of another
   * page.
   *
   * <p>If the response is too large, it is read again with fewer keys. So the read fails with
   * {@code RESPONSE_TOO_LARGE} only if a single key is too large.
   *
   * @param revision {@link Revision#NONE} for the newest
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
   * Returns the revision that some member has reached, with or without a leader, by a read of
   * {@code key}.
   */
  public CompletableFuture<Revision> localRevision(Bytes key) {
    RangeRequest request =
        request(namespace, KeyRange.key(key))
            .setSerializable(true)
            .setCountOnly(true)
            .setLimit(
                calls.scheduler().uniqueId() >>> 2) // gets past the cache of etcd's gRPC proxy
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
   * What a range shows of the changes after some revision.
   *
   * @param revision the revision at which it was read
   * @param count the number of all its keys, from which deletes can be told
   */
  record Changes(Revision revision, boolean hasPuts, long count) {
    /** Adds the changes of another range at the same revision. */
    Changes plus(Changes other) {
      return new Changes(revision, hasPuts || other.hasPuts, count + other.count);
    }
  }

  /**
   * Reads how a range has changed after {@code then}.
   *
   * @param revision {@link Revision#NONE} for the newest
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
