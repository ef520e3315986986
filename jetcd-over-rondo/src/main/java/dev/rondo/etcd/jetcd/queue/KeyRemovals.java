package dev.rondo.etcd.jetcd.queue;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.coordination.recheck.LatePutSearch;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Deletes keys from lock and election queues, and guards against delayed requests. Not thread-safe:
 * use it only on the {@link QueueContext#tasks} executor.
 *
 * <p>A lease uses the same key each time that it enters a queue, and a frozen member may apply a
 * request long after another member has applied the retry. This causes two risks:
 *
 * <ul>
 *   <li>A delayed delete could remove the key of a later acquisition. Each delete is therefore
 *       conditional on the key's create revision.
 *   <li>A delayed put could recreate a key that no caller wants, which would block the queue. After
 *       a put that got no response, this class therefore looks for the deleted key from time to
 *       time, and deletes it again if it reappears with the value of that put. With another value,
 *       the key belongs to another client that uses the same lease.
 * </ul>
 */
final class KeyRemovals {
  private final QueueContext context;

  /** The deletions that are in progress. These futures never fail. */
  private final Map<Bytes, CompletableFuture<?>> removals = new HashMap<>();

  /** The values of the puts that may still be applied, by key. */
  private final Map<Bytes, List<Bytes>> unansweredPuts = new HashMap<>();

  /**
   * The keys that should not exist, but that a delayed put may recreate. Each value is an object
   * that stands for one period in which the key is unwanted.
   */
  private final Map<Bytes, Object> unwanted = new LinkedHashMap<>();

  private final LatePutSearch latePuts;
  private boolean isClosed;

  KeyRemovals(QueueContext context) {
    this.context = context;
    this.latePuts = new LatePutSearch(context.scheduler(), context.tasks(), this::removeUnwanted);
  }

  /** Records that a put of {@code key} got no response, and may still be applied. */
  void putUnanswered(Bytes key, Bytes value) {
    List<Bytes> values = unansweredPuts.computeIfAbsent(key, absent -> new ArrayList<>());
    values.add(value);
    context.after(
        LatePutSearch.PERIOD,
        () -> {
          values.remove(value);
          if (values.isEmpty()) {
            unansweredPuts.remove(key);
            unwanted.remove(key);
          }
        });
  }

  /**
   * Stops treating {@code key} as unwanted, and runs {@code task} when all pending deletions of
   * that key have finished. The task can then put or read the key without racing with those
   * deletions.
   */
  void beforeUse(Bytes key, Runnable task) {
    unwanted.remove(key);
    var unused = earlier(key).thenRun(task);
  }

  /**
   * Stops deleting keys that reappear. After this client has been closed, another client may use
   * the same leases, and therefore the same keys.
   */
  void close() {
    isClosed = true;
    unwanted.clear();
    latePuts.close();
  }

  /** Returns a future that completes when all deletions that are in progress have finished. */
  CompletableFuture<Void> pending() {
    return CompletableFuture.allOf(removals.values().toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Deletes a key if it has the expected create revision.
   *
   * @param created the expected create revision, or null to read the key's current create revision
   *     first
   */
  CompletableFuture<ResponseHeader> remove(
      AsyncKvClient kv, Bytes key, @Nullable Revision created) {
    CompletableFuture<Revision> known =
        created == null ? createRevision(kv, key) : CompletableFuture.completedFuture(created);
    return removeIf(kv, key, known.thenApply(Compare.createRevision(key)::isEqualTo));
  }

  private CompletableFuture<ResponseHeader> removeIf(
      AsyncKvClient kv, Bytes key, CompletableFuture<Compare> condition) {
    CompletableFuture<TxnResult> removal =
        condition.thenCompose(
            compare ->
                kv.with(call -> call.idempotent(true)).txn(Txn.when(compare).then(Op.delete(key))));
    CompletableFuture<?> all =
        CompletableFuture.allOf(earlier(key), removal).handle((none, failure) -> null);
    removals.put(key, all);
    var unused = all.thenRun(() -> removals.remove(key, all));
    if (unansweredPuts.containsKey(key) && !isClosed) {
      searchAfter(removal, key);
    }
    return removal.thenApply(TxnResult::header);
  }

  private static CompletableFuture<Revision> createRevision(AsyncKvClient kv, Bytes key) {
    return kv.get(key)
        .thenApply(found -> found.map(KeyValue::createRevision).orElse(Revision.NONE));
  }

  private CompletableFuture<?> earlier(Bytes key) {
    return removals.getOrDefault(key, CompletableFuture.completedFuture(null));
  }

  /** A deletion that has not succeeded has left the key of a later acquisition, which must stay. */
  private void searchAfter(CompletableFuture<TxnResult> removal, Bytes key) {
    Object period = new Object();
    unwanted.put(key, period);
    var unused =
        removal.whenComplete(
            (deleted, failure) -> {
              if (deleted == null || !deleted.succeeded()) {
                unwanted.remove(key, period);
              } else if (!isClosed) {
                latePuts.start();
              }
            });
  }

  /** Reads one key after the other, so that many keys do not cause a burst of requests. */
  private CompletableFuture<?> removeUnwanted() {
    CompletableFuture<?> done = CompletableFuture.completedFuture(null);
    for (Bytes key : List.copyOf(unwanted.keySet())) {
      done = done.thenComposeAsync(none -> removeIfPut(key), context.tasks());
    }
    return done;
  }

  private CompletableFuture<?> removeIfPut(Bytes key) {
    Object period = unwanted.get(key);
    if (period == null || removals.containsKey(key)) {
      return CompletableFuture.completedFuture(null);
    }
    return context
        .kvForRechecks()
        .get(key)
        .thenAccept(
            found -> {
              if (period.equals(unwanted.get(key))) {
                found.filter(this::isLatePut).ifPresent(this::removeUnlessRewritten);
              }
            })
        .exceptionally(failure -> null); // the next search reads the key again
  }

  private boolean isLatePut(KeyValue found) {
    return found.version() == 1
        && unansweredPuts.getOrDefault(found.key(), List.of()).contains(found.value());
  }

  private void removeUnlessRewritten(KeyValue found) {
    Compare isUnchanged = Compare.modRevision(found.key()).isEqualTo(found.modRevision());
    var unused =
        removeIf(
            context.kvWithoutTimeout(),
            found.key(),
            CompletableFuture.completedFuture(isUnchanged));
  }
}
