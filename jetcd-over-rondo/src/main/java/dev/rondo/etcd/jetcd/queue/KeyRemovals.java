package dev.rondo.etcd.jetcd.queue;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Deletes keys from queues. Used in the tasks of the context only.
 *
 * <p>A lease has the same key each time that it enters a queue, and a frozen member may apply a
 * request long after another one has applied its retry. So a late delete must not take a newer key,
 * and a late put must not leave a key for which everybody would wait.
 */
final class KeyRemovals {
  /** How long a put that was not answered is reckoned with. */
  private static final Duration LATEST_PUT = Duration.ofMinutes(10);

  private final QueueContext context;
  private final Map<Bytes, CompletableFuture<?>> removals =
      new HashMap<>(); // under way; they never fail
  private final Map<Bytes, Integer> unansweredPuts = new HashMap<>();

  /** For each key that should not exist but may appear: completes when that no longer holds. */
  private final Map<Bytes, CompletableFuture<Void>> unwanted = new HashMap<>();

  private boolean isClosed;

  KeyRemovals(QueueContext context) {
    this.context = context;
  }

  /** Notes that a put of {@code key} may still be applied. */
  void putUnanswered(Bytes key) {
    unansweredPuts.merge(key, 1, Integer::sum);
    context.after(
        LATEST_PUT,
        () -> {
          if (unansweredPuts.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1)
              == null) {
            stopWatching(key);
          }
        });
  }

  /** Runs {@code task} once no removal can take a key that it puts or finds. */
  void beforeUse(Bytes key, Runnable task) {
    stopWatching(key);
    var unused = earlier(key).thenRun(task);
  }

  /** Stops deleting keys that appear: another client may use their leases from now on. */
  void close() {
    isClosed = true;
    List.copyOf(unwanted.keySet()).forEach(this::stopWatching);
  }

  /** Returns a future that completes when the removals under way have ended. */
  CompletableFuture<Void> pending() {
    return CompletableFuture.allOf(removals.values().toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Deletes a key.
   *
   * @param created the create revision that the key must have; null for the one that it has now
   */
  CompletableFuture<ResponseHeader> remove(
      AsyncKvClient kv, Bytes key, @Nullable Revision created) {
    CompletableFuture<Revision> known =
        created == null ? createRevision(kv, key) : CompletableFuture.completedFuture(created);
    CompletableFuture<TxnResult> removal =
        known.thenCompose(
            revision -> kv.with(call -> call.idempotent(true)).txn(deletion(key, revision)));
    CompletableFuture<?> all =
        CompletableFuture.allOf(earlier(key), removal).handle((none, failure) -> null);
    removals.put(key, all);
    var unused = all.thenRun(() -> removals.remove(key, all));
    if (unansweredPuts.containsKey(key) && !isClosed) {
      watchAfter(removal, key);
    }
    return removal.thenApply(TxnResult::header);
  }

  private static CompletableFuture<Revision> createRevision(AsyncKvClient kv, Bytes key) {
    return kv.get(key)
        .thenApply(found -> found.map(KeyValue::createRevision).orElse(Revision.NONE));
  }

  private static Txn deletion(Bytes key, Revision created) {
    return Txn.when(Compare.createRevision(key).isEqualTo(created)).then(Op.delete(key));
  }

  private CompletableFuture<?> earlier(Bytes key) {
    return removals.getOrDefault(key, CompletableFuture.completedFuture(null));
  }

  private void watchAfter(CompletableFuture<TxnResult> removal, Bytes key) {
    CompletableFuture<Void> stop =
        unwanted.computeIfAbsent(key, absent -> new CompletableFuture<>());
    var unused =
        removal.thenAccept(
            deleted -> {
              if (deleted.succeeded() && !stop.isDone()) {
                removeIfPut(key, deleted.header().revision(), stop);
              }
            });
  }

  private void removeIfPut(Bytes key, Revision after, CompletableFuture<Void> stop) {
    CompletableFuture<Void> change = context.nextChange(key, after);
    CompletableFuture<?> unused = stop.thenRun(() -> change.cancel(true));
    unused =
        change
            .thenCompose(none -> createRevision(context.kvWithoutTimeout(), key))
            .thenAccept(
                created -> {
                  if (!stop.isDone()) {
                    var unusedRemoval = remove(context.kvWithoutTimeout(), key, created);
                  }
                });
  }

  private void stopWatching(Bytes key) {
    CompletableFuture<Void> stop = unwanted.remove(key);
    if (stop != null) {
      stop.complete(null);
    }
  }
}
