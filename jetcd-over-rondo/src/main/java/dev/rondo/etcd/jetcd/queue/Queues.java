package dev.rondo.etcd.jetcd.queue;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.balancer.internal.runtime.CloseWait;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.coordination.recheck.ObservedElection;
import dev.rondo.etcd.coordination.recheck.ObservedElection.Head;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.SortOrder;
import dev.rondo.etcd.kv.SortTarget;
import dev.rondo.etcd.kv.TxnResult;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseGrant;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements one client's locks and elections as queues of keys. Thread-safe.
 *
 * <p>A queue consists of the keys {@code name/leaseId}, ordered by create revision, as in etcd's
 * lock and election services. The oldest key holds the lock or leads the election.
 *
 * <p>The bridge does not call those services, because such a call cannot fail over safely. When the
 * first member notices that its caller has disconnected, it deletes the key, even if the call has
 * meanwhile acquired the lock through another member.
 */
public final class Queues {
  /**
   * The TTL of the lease that is granted for a caller who passes no lease. etcd's lock and election
   * services use the same TTL.
   */
  private static final Duration DEFAULT_TTL = Duration.ofMinutes(1);

  private final QueueContext context;
  private final AsyncLeaseClient leases;
  private final KeyRemovals removals;
  private final ForeignKeyWarning foreignKeys;

  // Accessed only on the context's serial executor.
  private final Map<Bytes, QueueWait> waits = new HashMap<>();
  // The highest create revision of any key that has been handed to a caller.
  private Revision newestHeld = Revision.NONE;
  private boolean isClosed;

  /** Creates the queues of a client. */
  public Queues(Connection connection, JetcdCalls calls) {
    Executor tasks = new SerialExecutor(calls.threads());
    AsyncKvClient kv =
        KvClient.over(connection)
            .async()
            .with(call -> call.executor(tasks).idempotent(false).batching(false).unmergedWatches());
    context = new QueueContext(kv, tasks, calls);
    leases = LeaseClient.over(connection).async().with(calls.forClients());
    removals = new KeyRemovals(context);
    foreignKeys = new ForeignKeyWarning(context);
  }

  /** Returns the key range of the queue with the given name. */
  public static KeyRange keys(Bytes name) {
    return KeyRange.prefix(name.append(Bytes.utf8("/")));
  }

  /**
   * Puts the key of {@code lease} into a queue, and returns a future that completes when that key
   * is the oldest. Cancelling the future leaves the queue.
   *
   * @param value the value to store in the key, or null if the value does not matter
   */
  public <T> CompletableFuture<T> enter(
      Bytes name, LeaseId lease, @Nullable Bytes value, Function<QueueHead, T> result) {
    QueueWait.Caller<T> caller =
        new QueueWait.Caller<>(new CompletableFuture<>(), own -> result.apply(noteHeld(own)));
    CompletableFuture<LeaseId> granted =
        lease.isNone() ? grantFor(caller.future()) : CompletableFuture.completedFuture(lease);
    var unused =
        granted.whenCompleteAsync(
            (id, failure) -> {
              if (failure != null || isClosed) {
                caller.future().completeExceptionally(isClosed ? JetcdCalls.closed() : failure);
              } else {
                waitOf(keys(name), id).add(caller, value);
              }
            },
            context.tasks());
    return caller.future();
  }

  /**
   * Grants a lease for a caller who passed none. Revokes the lease if the caller's future fails or
   * is cancelled.
   */
  private CompletableFuture<LeaseId> grantFor(CompletableFuture<?> caller) {
    CompletableFuture<LeaseId> granted = leases.grant(DEFAULT_TTL).thenApply(LeaseGrant::id);
    var unused =
        caller.exceptionally(
            failure -> {
              var unusedRevocation = granted.thenCompose(leases::revoke);
              return null;
            });
    return granted;
  }

  private QueueHead noteHeld(QueueHead own) {
    newestHeld = Collections.max(List.of(newestHeld, own.kv().createRevision()));
    return own;
  }

  /**
   * Returns {@link #newestHeld}, capped at the store's current revision. After a restore from a
   * backup, revisions are reused, so a new key can have a lower create revision than a key that a
   * caller got earlier.
   */
  private Revision newestHeld() {
    Revision store = Wire.revision(context.store().revision());
    return Collections.min(List.of(newestHeld, store));
  }

  /**
   * Returns the wait for a lease, and creates it if necessary. Callers with the same lease have the
   * same key, so they share one wait.
   */
  private QueueWait waitOf(KeyRange queue, LeaseId lease) {
    Bytes key = queue.start().append(Bytes.utf8(Long.toString(lease.value(), 16)));
    return waits.computeIfAbsent(
        key,
        absent -> {
          QueueWait wait =
              new QueueWait(context, removals, foreignKeys, queue, key, lease, newestHeld());
          var unused = wait.ended().thenRun(() -> waits.remove(key));
          return wait;
        });
  }

  /**
   * Deletes a key from its queue, which releases the lock or resigns the leadership.
   *
   * @param created the create revision that the key must have, or null to delete the key that
   *     exists at present
   */
  public CompletableFuture<ResponseHeader> leave(Bytes key, @Nullable Revision created) {
    // This deletion is safe to retry, so it can fail over instead of waiting for a stalled member.
    AsyncKvClient kv = context.kvWithTimeout().with(call -> call.dropIn(false));
    return key.isEmpty() ? emptyKey() : inTask(() -> removals.remove(kv, key, created));
  }

  /** Changes a key's value if the key still has the given create revision. */
  public CompletableFuture<TxnResult> update(Bytes key, Revision created, Bytes value) {
    return key.isEmpty()
        ? emptyKey()
        : context
            .kvWithTimeout()
            .with(call -> call.queueUpdate(true))
            .txn(QueueWait.update(key, created, value));
  }

  private static <T> CompletableFuture<T> emptyKey() {
    return CompletableFuture.failedFuture(
        JetcdCalls.refusal(Code.EMPTY_KEY, "call", "a key must not be empty"));
  }

  /** Reads the oldest key in a queue. The result is empty if the queue has no keys. */
  public CompletableFuture<Optional<QueueHead>> head(Bytes name) {
    return Operations.map(
        "leader",
        readOldest(context.kvWithTimeout(), keys(name)),
        found -> found.kvs().stream().findAny().map(kv -> new QueueHead(found.header(), kv)));
  }

  private static CompletableFuture<RangeResult> readOldest(AsyncKvClient kv, KeyRange queue) {
    return kv.get(queue, get -> get.sort(SortTarget.CREATE, SortOrder.ASCEND).limit(1));
  }

  /** Returns the state for an observer of an election, which is confined to {@code executor}. */
  public ObservedElection observed(KeyRange queue, Executor executor) {
    AsyncKvClient kv = context.kvForRechecks();
    return new ObservedElection(
        context.scheduler(),
        executor,
        kv,
        new ObservedElection.Candidates() {
          @Override
          public boolean include(KeyValue key) {
            return true;
          }

          @Override
          public CompletableFuture<Head> readOldest() {
            return Queues.readOldest(kv, queue)
                .thenApply(
                    found -> new Head(found.kvs().stream().findAny(), found.header().revision()));
          }
        });
  }

  /**
   * Fails all waiting calls, and blocks briefly so that their keys can be deleted. A key that is
   * left behind blocks other clients until its lease expires or is revoked.
   */
  public void close() {
    context
        .calls()
        .direct()
        .scheduler()
        .closeWait()
        .await(inTask(this::failAllWaits), CloseWait.AT_CLIENT_CLOSE);
  }

  private CompletableFuture<Void> failAllWaits() {
    isClosed = true;
    removals.close();
    List<QueueWait> open = List.copyOf(waits.values());
    open.forEach(wait -> wait.failCallers(JetcdCalls.closed()));
    return CompletableFuture.allOf(
            open.stream().map(QueueWait::ended).toArray(CompletableFuture<?>[]::new))
        .thenCompose(none -> removals.pending());
  }

  private <T> CompletableFuture<T> inTask(Supplier<CompletableFuture<T>> task) {
    return CompletableFuture.completedFuture(task).thenComposeAsync(Supplier::get, context.tasks());
  }
}
