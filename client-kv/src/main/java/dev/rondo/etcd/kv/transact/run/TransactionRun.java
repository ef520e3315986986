package dev.rondo.etcd.kv.transact.run;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.RestoreDetector.StorePosition;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.cache.sync.WatchedKeyCache;
import dev.rondo.etcd.kv.transact.TransactResult;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of the application's transaction function, and the {@link Transaction} that the function
 * receives. It records reads in a {@link ReadSet}, buffers writes in a {@link WriteSet}, and builds
 * the commit request from both. Confined to the thread that created it.
 */
final class TransactionRun implements Transaction {
  private final TransactScope scope;
  private final RevisionReader store;
  private final boolean mayUseCache;
  private final StorePosition knownAtStart;
  private final ReadSet reads = new ReadSet();
  private final WriteSet writes = new WriteSet();
  private @Nullable Thread owner = Thread.currentThread(); // null once the function returns
  private @Nullable EtcdException failedRead;

  TransactionRun(TransactScope scope, TransactSteps steps, boolean mayUseCache) {
    this.scope = scope;
    this.store = new RevisionReader(scope, steps);
    this.mayUseCache = mayUseCache;
    this.knownAtStart = scope.calls().history().latest();
  }

  /**
   * Makes this run read at the revision of an earlier commit, if that saves the request for {@code
   * likelyKeys}. No other keys are taken from that commit, because only for {@code likelyKeys} has
   * etcd checked this call's permission to read.
   */
  void startFrom(CommittedKeys committed, List<Bytes> likelyKeys) {
    Map<Bytes, Optional<KeyValue>> known = new HashMap<>();
    for (Bytes key : likelyKeys) {
      Optional<KeyValue> state = committed.keys().get(scope.namespace().addPrefix(key));
      if (state == null) {
        return;
      }
      known.put(
          key,
          state.map(
              kv ->
                  new KeyValue(
                      key,
                      kv.value(),
                      kv.createRevision(),
                      kv.modRevision(),
                      kv.version(),
                      kv.lease())));
    }
    if (!known.isEmpty() && committed.epoch() == knownAtStart.epoch()) {
      store.useKnown(committed.revision(), known);
    }
  }

  /** Returns what this run's commit has proved by succeeding at {@code revision}. */
  CommittedKeys committedAt(Revision revision) {
    Map<Bytes, Optional<KeyValue>> keys = new HashMap<>();
    for (Bytes key : reads.singleKeys()) {
      keys.put(scope.namespace().addPrefix(key), writes.applyTo(key, reads.stored(key), revision));
    }
    return new CommittedKeys(knownAtStart.epoch(), revision, keys);
  }

  /**
   * Runs the application's function once.
   *
   * @param likelyKeys the keys to prefetch
   * @return the function's result with the revision of its reads; empty if the reads turn out to be
   *     outdated, so that the function must run again
   */
  <T extends @Nullable Object> Optional<TransactResult<T>> execute(
      Function<Transaction, T> code, List<Bytes> likelyKeys) {
    try {
      prefetch(likelyKeys);
      T value = code.apply(this);
      requireUsable();
      return isRevisionGone() || (writes.isEmpty() && isCacheBehind())
          ? Optional.empty()
          : Optional.of(new TransactResult<>(value, store.revision()));
    } catch (Exception e) { // Kotlin code can throw checked exceptions
      if (isRevisionGone() || (failedRead == null && isCacheBehind())) {
        return Optional.empty();
      }
      throw e;
    } finally {
      owner = null;
    }
  }

  /** Returns whether the revision of the reads was compacted, or the store was restored. */
  private boolean isRevisionGone() {
    if (failedRead != null) {
      return RevisionReader.isRevisionGone(failedRead);
    }
    return scope.calls().history().latest().epoch() != knownAtStart.epoch();
  }

  private boolean isCacheBehind() {
    return usesCache() && store.revision().value() < knownAtStart.revision();
  }

  boolean usesCache() {
    return store.usesCache();
  }

  boolean isReadOnly() {
    return writes.isEmpty();
  }

  List<Bytes> singleKeysRead() {
    return reads.singleKeys();
  }

  Footprint footprint() {
    return new Footprint(
        reads.ranges().withPrefix(scope.namespace()),
        writes.ranges().withPrefix(scope.namespace()));
  }

  /**
   * Builds the commit request, with the strictest comparisons that fit within the operation limit.
   */
  TxnRequest commitRequest() {
    TxnRequest.Builder commit = TxnRequest.newBuilder().addAllSuccess(writes.operations(scope));
    var exact = reads.exactCompares(scope.namespace());
    if (exact.size() <= scope.commitLimit()) {
      return commit.addAllCompare(exact).build();
    }
    commit.addAllCompare(reads.fewerCompares(scope.namespace(), store.revision()));
    if (Math.max(commit.getCompareCount(), commit.getSuccessCount() + 1) < scope.commitLimit()) {
      commit.addSuccess(store.revisionCheck(reads.ranges().ranges().get(0).start()));
    }
    return commit.build();
  }

  @Override
  public List<KeyValue> get(KeyRange range, int limit) {
    requireNonNull(range, "range");
    if (limit < 1) {
      throw new IllegalArgumentException("limit must be at least 1, but was " + limit);
    }
    requireUsable();
    List<KeyValue> found = new ArrayList<>();
    for (KeyRange part : scope.withoutSlots(range)) {
      if (found.size() < limit) {
        reading(() -> found.addAll(read(part, limit - found.size())));
      }
    }
    return List.copyOf(found);
  }

  private List<KeyValue> read(KeyRange range, int limit) {
    if (writes.replaces(range)) {
      return writes.putsIn(range).stream().limit(limit).toList();
    }
    List<KeyValue> stored = stored(range, limit);
    List<KeyValue> found =
        Stream.concat(stored.stream().filter(this::isNotReplaced), writes.putsIn(range).stream())
            .sorted(Comparator.comparing(KeyValue::key))
            .limit(limit)
            .toList();
    reads.add(KeyRangeSet.partRead(range, found, limit), stored, this::isNotReplaced);
    return found;
  }

  /**
   * Reads the beginning of a range as it is stored, without this run's writes. Reads far enough to
   * find {@code count} keys that this run has neither put nor deleted, or to the end of the range
   * if there are fewer.
   */
  private List<KeyValue> stored(KeyRange range, int count) {
    for (long limit = count; ; limit *= 2) {
      List<KeyValue> stored = store.read(range, limit);
      if (stored.size() < limit || stored.stream().filter(this::isNotReplaced).count() >= count) {
        return stored;
      }
    }
  }

  private boolean isNotReplaced(KeyValue stored) {
    return !writes.replaces(KeyRange.key(stored.key()));
  }

  @Override
  public void prefetch(Collection<Bytes> keys) {
    requireNonNull(keys, "keys");
    requireUsable();
    reading(() -> store.prefetch(keys));
  }

  /**
   * Performs a read, and remembers if it fails. The function might catch the exception and continue
   * without the data, and such a run must not be committed.
   */
  private void reading(Runnable read) {
    try {
      read.run();
    } catch (EtcdException e) {
      failedRead = e;
      throw e;
    }
  }

  @Override
  public void readFrom(KeyCache cache) {
    requireNonNull(cache, "cache");
    requireUsable();
    if (!(cache instanceof WatchedKeyCache own
        && own.belongsTo(scope.calls(), scope.namespace()))) {
      throw new IllegalArgumentException(
          "the cache must belong to the same connection and namespace as the transaction");
    }
    if (mayUseCache) {
      own.currentSnapshot().ifPresent(snapshot -> store.useCache(cache.range(), snapshot));
    }
  }

  @Override
  public void put(Bytes key, Bytes value, LeaseId lease) {
    requireNonNull(key, "key");
    requireNonNull(value, "value");
    requireNonNull(lease, "lease");
    requireUsable();
    if (scope.withoutSlots(KeyRange.key(key)).isEmpty()) {
      throw new IllegalArgumentException(
          "a key must not begin with the slotPrefix, which is reserved for exactly-once writes");
    }
    writes.put(key, value, lease);
  }

  @Override
  public void delete(KeyRange range) {
    requireNonNull(range, "range");
    requireUsable();
    scope.withoutSlots(range).forEach(writes::delete);
  }

  private void requireUsable() {
    if (!Thread.currentThread().equals(owner)) {
      throw new IllegalStateException(
          "a Transaction may be used only inside the function passed to transact, and only on the"
              + " thread that runs that function");
    }
    if (failedRead != null) {
      throw failedRead;
    }
  }

  @Override
  public String toString() {
    return "Transaction[isRunning=" + (owner != null) + "]";
  }
}
