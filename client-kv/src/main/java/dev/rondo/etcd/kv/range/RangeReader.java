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
import dev.rondo.etcd.kv.range.RangeCursor.Response;
import dev.rondo.etcd.kv.range.RangeCursor.Round;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Reads large ranges page by page, all pages at one revision. Used by scans, caches, resyncs of
 * watches and {@code children}. A {@link RangeCursor} holds the position of a read. Immutable.
 */
public final class RangeReader {
  /**
   * How often a read whose revision the client has chosen starts again because etcd has compacted
   * that revision. If that keeps happening, an error that says so is more useful than more reads.
   */
  public static final int MAX_RESTARTS = 3;

  /**
   * The maximum size of the responses that are requested at the same time, unless a page has only
   * one key. The client aims at half of the limit, because values differ in size.
   */
  private static final int MAX_ROUND_BYTES = 16 << 20;

  /**
   * A page of a range.
   *
   * @param header the response header
   * @param kvs the keys in this page, in key order
   * @param rest the position after this page
   */
  public record Page(ResponseHeader header, List<KeyValue> kvs, RangeCursor rest) {
    /** Returns the revision at which all pages are read. */
    public Revision revision() {
      return rest.revision();
    }

    /** Returns the number of keys in the pages that follow. */
    public long remaining() {
      return rest.remaining().orElseThrow();
    }

    /** Returns whether this is the last page. */
    public boolean isLast() {
      return rest.isAtEnd();
    }
  }

  private final Calls calls;
  private final Namespace namespace;
  private final Rpc<RangeRequest, RangeResponse> rpc;
  private final boolean isKeysOnly;

  /**
   * Creates a reader.
   *
   * @param operation the name of the operation in exceptions
   */
  public RangeReader(Calls calls, Namespace namespace, String operation) {
    this(calls, namespace, operation, false);
  }

  private RangeReader(Calls calls, Namespace namespace, String operation, boolean isKeysOnly) {
    this.isKeysOnly = isKeysOnly;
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
    return new RangeReader(others, namespace, rpc.operation(), isKeysOnly);
  }

  /** Returns a copy of this reader whose pages have no values. */
  public RangeReader keysOnly() {
    return new RangeReader(calls, namespace, rpc.operation(), true);
  }

  /** Returns the most keys that a page may have if nothing is known about their values. */
  public int safePageKeys() {
    // Before 3.7, etcd loads the values even for a keys-only page.
    boolean isIndexed = isKeysOnly && calls.isAtLeastEtcd37();
    return isIndexed ? PageSize.MAX_INDEXED_KEYS : PageSize.MAX_LOADED_KEYS;
  }

  /**
   * Reads the page at {@code cursor}, which must not be at the end. Only the last page can be
   * empty. Each request has the full timeout, and none is left running when the future completes.
   *
   * <p>If a response is too large, the page is read again with fewer keys. So the read fails with
   * {@code RESPONSE_TOO_LARGE} only if a single key with its value is too large.
   */
  public CompletableFuture<Page> read(RangeCursor cursor) {
    if (cursor.first() instanceof Response page) {
      return CompletableFuture.completedFuture(checked(page, cursor.after(page)));
    }
    Round round = cursor.nextRound(maxRoundBytes() / 2);
    int maxBytes = maxRoundBytes() / round.ranges().size();
    List<CompletableFuture<Response>> sent =
        round.ranges().stream()
            .map(range -> send(range.keys(), cursor.revision(), cursor.size(), maxBytes))
            .toList();
    CompletableFuture<Page> page = collect(round, sent, new HashMap<>(), 0);
    var unused = page.whenComplete((read, failure) -> sent.forEach(each -> each.cancel(false)));
    return page;
  }

  /**
   * Waits for the responses of a round from {@code index} on, and then reads the page. If a request
   * for a later page has failed, its range stays unread, because the caller may never get that far.
   */
  private CompletableFuture<Page> collect(
      Round round,
      List<CompletableFuture<Response>> sent,
      Map<UnreadRange, Response> responses,
      int index) {
    if (index == sent.size()) {
      return read(round.cursor().after(responses));
    }
    return Operations.chain(
        rpc.operation(),
        sent.get(index),
        (response, failure) -> {
          if (response != null) {
            responses.put(round.ranges().get(index), response);
          } else if (index == 0) {
            return CompletableFuture.failedFuture(Objects.requireNonNull(failure));
          }
          return collect(round, sent, responses, index + 1);
        });
  }

  /** Returns the page, unless it ends a read that has missed some of the keys that etcd counted. */
  private Page checked(Response page, RangeCursor rest) {
    if (rest.isAtEnd() && rest.remaining().orElse(0) != 0) {
      throw MalformedResponse.exception(
          rpc.operation(), "the pages do not add up to the number of keys in the range");
    }
    return new Page(page.header(), page.kvs(), rest);
  }

  private CompletableFuture<Response> send(
      KeyRange range, Revision revision, PageSize size, int maxBytes) {
    RangeRequest request =
        request(namespace, range)
            .setLimit(size.keys())
            .setKeysOnly(isKeysOnly)
            .setRevision(revision.value())
            .build();
    long start = calls.scheduler().nanoTime();
    var limited = size.keys() > 1 ? rpc.limitedTo(maxBytes) : rpc;
    CompletableFuture<Response> sent =
        calls.call(limited, request, response -> convert(response, size, start));
    return Operations.chain(
        rpc.operation(),
        sent,
        (read, failure) ->
            hasCode(failure, Code.RESPONSE_TOO_LARGE) && size.keys() > 1
                ? send(range, revision, size.afterTooLarge(), maxBytes)
                : sent);
  }

  private int maxRoundBytes() {
    return Math.min(MAX_ROUND_BYTES, calls.affordableResponseBytes());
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

  private Response convert(RangeResponse response, PageSize size, long start) {
    Duration took = calls.scheduler().since(start);
    List<KeyValue> kvs =
        response.getKvsList().stream()
            .map(kv -> namespace.removePrefix(Wire.keyValue(kv), rpc.operation()))
            .toList();
    boolean hasMore = response.getMore();
    if (hasMore && kvs.isEmpty()) {
      throw MalformedResponse.exception(rpc.operation(), "a page without keys is not the last one");
    }
    long count = hasMore ? Math.max(response.getCount(), kvs.size() + 1L) : kvs.size();
    int bytes = response.getSerializedSize();
    PageSize next = size.after(kvs, took, bytes, maxRoundBytes() / 2);
    return new Response(Wire.header(response.getHeader()), kvs, hasMore, count, bytes, next);
  }

  private static Revision revisionOf(RangeResponse response, Revision asked) {
    return asked.equals(Revision.NONE) ? Wire.revision(response.getHeader().getRevision()) : asked;
  }

  /**
   * Reads at most one key, without its value. Fails if the caller has no permission to read the
   * range.
   */
  public CompletableFuture<Page> readAnyKey(KeyRange range) {
    return keysOnly().read(RangeCursor.start(range, Revision.NONE, 1));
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
  record Changes(Revision revision, boolean hasPuts, long count) {}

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
