package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Performs the reads of one transaction run, all at the same revision. That revision comes from the
 * cache that the run reads from, from the previous commit, or else from the first response. Results
 * are kept, so that reading the same keys again needs no request.
 */
final class RevisionReader {
  private static final Rpc<RangeRequest, RangeResponse> GET =
      Rpcs.Kv.GET.named(TransactSteps.OPERATION);
  private static final Rpc<TxnRequest, TxnResponse> GET_MANY =
      Rpcs.Kv.READ_TXN.named(TransactSteps.OPERATION);

  private record CachedRange(KeyRange range, CacheSnapshot snapshot) {}

  private final TransactScope scope;
  private final TransactSteps steps;
  private final KeyRangeSet loadedRanges = new KeyRangeSet();
  private final NavigableMap<Bytes, KeyValue> loaded = new TreeMap<>();
  private @Nullable CachedRange cached;
  private Revision revision = Revision.NONE;

  RevisionReader(TransactScope scope, TransactSteps steps) {
    this.scope = scope;
    this.steps = steps;
  }

  /**
   * Returns whether a request failed because its revision no longer exists: the revision was
   * compacted, or etcd was restored to an earlier state.
   */
  static boolean isRevisionGone(EtcdException failure) {
    return failure.code() == Code.COMPACTED || failure.code() == Code.FUTURE_REVISION;
  }

  /**
   * Returns the revision at which all reads are made; {@link Revision#NONE} until it has been
   * chosen.
   */
  Revision revision() {
    return revision;
  }

  /**
   * Serves all later reads within {@code range} from a cache snapshot, and adopts the snapshot's
   * revision. Does nothing if a revision has already been chosen.
   */
  void useCache(KeyRange range, CacheSnapshot snapshot) {
    if (revision.equals(Revision.NONE)) {
      revision = snapshot.revision();
      cached = new CachedRange(range, snapshot);
    }
  }

  /** Adopts a revision, and the state of some keys at that revision, before the first read. */
  void useKnown(Revision known, Map<Bytes, Optional<KeyValue>> keys) {
    revision = known;
    keys.forEach(
        (key, state) -> {
          loadedRanges.add(KeyRange.key(key));
          state.ifPresent(kv -> loaded.put(key, kv));
        });
  }

  boolean usesCache() {
    return cached != null;
  }

  /**
   * Returns an operation that makes the commit fail if etcd has been restored to a state before the
   * revision of the reads. The operation is a get at that revision, which such a store rejects. The
   * get is in a nested transaction, because only then do all members reject it consistently.
   *
   * @param key any key that the user has permission to read
   */
  RequestOp revisionCheck(Bytes key) {
    RequestOp.Builder check = RequestOp.newBuilder();
    check
        .getRequestTxnBuilder()
        .addSuccessBuilder()
        .setRequestRange(request(KeyRange.key(key)).setCountOnly(true));
    return check.build();
  }

  /**
   * Returns the first {@code limit} keys in a range, from the cache or an earlier read if possible.
   */
  List<KeyValue> read(KeyRange range, long limit) {
    NavigableMap<Bytes, KeyValue> local = localCopy(range);
    if (local != null) {
      return KeyRangeSet.slice(local, range).values().stream().limit(limit).toList();
    }
    RangeRequest request = request(range).setLimit(limit < Integer.MAX_VALUE ? limit : 0).build();
    List<KeyValue> found = keep(call(GET, request));
    loadedRanges.add(KeyRangeSet.partRead(range, found, limit));
    return found;
  }

  void prefetch(Collection<Bytes> keys) {
    List<KeyRange> missing =
        keys.stream().map(KeyRange::key).filter(key -> localCopy(key) == null).toList();
    int perCall = scope.calls().writeSettings().maxTxnOps();
    try {
      for (int from = 0; from < missing.size(); ) {
        if (scope.calls().areReadTxnsSafe()) {
          load(missing.subList(from, Math.min(from + perCall, missing.size())));
          from += perCall;
        } else {
          read(missing.get(from++), Long.MAX_VALUE);
        }
      }
    } catch (EtcdException e) {
      if (e.code() != Code.RESPONSE_TOO_LARGE) { // if too large, get reads them one by one
        throw e;
      }
    }
  }

  private void load(List<KeyRange> keys) {
    TxnRequest.Builder gets = TxnRequest.newBuilder();
    keys.forEach(key -> gets.addSuccessBuilder().setRequestRange(request(key)));
    List<ResponseOp> results = call(GET_MANY, gets.build()).getResponsesList();
    if (results.stream().filter(ResponseOp::hasResponseRange).count() != keys.size()) {
      throw MalformedResponse.exception(
          TransactSteps.OPERATION,
          "etcd's response does not have one result for each prefetched key");
    }
    results.forEach(result -> keep(result.getResponseRange()));
    keys.forEach(loadedRanges::add);
  }

  /**
   * Returns a map in memory that contains all keys of {@code range}; null if the range has to be
   * read from etcd.
   */
  private @Nullable NavigableMap<Bytes, KeyValue> localCopy(KeyRange range) {
    if (cached != null && KeyRangeSet.isWithin(range, cached.range())) {
      return cached.snapshot().map();
    }
    return loadedRanges.covers(range) ? loaded : null;
  }

  private RangeRequest.Builder request(KeyRange range) {
    return RangeReader.request(scope.namespace(), range).setRevision(revision.value());
  }

  private <Q, R> R call(Rpc<Q, R> rpc, Q request) {
    R response = steps.await(calls -> calls.call(rpc, request, Function.<R>identity()));
    if (revision.equals(Revision.NONE)) {
      revision = Wire.revision(rpc.header().apply(response).getRevision());
    }
    return response;
  }

  private List<KeyValue> keep(RangeResponse response) {
    List<KeyValue> found =
        response.getKvsList().stream()
            .map(kv -> scope.namespace().removePrefix(Wire.keyValue(kv), TransactSteps.OPERATION))
            .toList();
    found.forEach(kv -> loaded.put(kv.key(), kv));
    return found;
  }
}
