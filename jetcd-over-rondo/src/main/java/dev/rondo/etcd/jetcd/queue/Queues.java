package dev.rondo.etcd.jetcd.queue;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.balancer.internal.time.CloseWait;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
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
 * The queues of one client's locks and elections. Safe for use by many threads.
 *
 * <p>A queue consists of the keys {@code name/lease} in the order of their creation, as in etcd's
 * lock and election services. Those are not used, because a call to them cannot move to another
 * member: the first one deletes the key when it notices that its caller has gone.
 */
public final class Queues {
  /** What etcd's services grant to a caller without a lease. */
  private static final Duration DEFAULT_TTL = Duration.ofMinutes(1);

  private final QueueContext context;
  private final AsyncLeaseClient leases;
  private final KeyRemovals removals;

  // confined to the tasks of the context
  private final Map<Bytes, QueueWait> waits = new HashMap<>();
  private Revision newestHeld = Revision.NONE; // the create revision of the keys that callers got
  private boolean isClosed;

  /** Creates the queues of a client. */
  public Queues(Connection connection, JetcdCalls calls) {
    Executor tasks = new SerialExecutor(calls.threads());
    AsyncKvClient kv =
        KvClient.over(connection)
            .async()
            .with(call -> call.executor(tasks).idempotent(false).batching(false));
    context = new QueueContext(kv, tasks, calls);
    leases = LeaseClient.over(connection).async().with(calls.forClients());
    removals = new KeyRemovals(context);
  }

  /** Returns the keys of the queue with this name. */
  public static KeyRange keys(Bytes name) {
    return KeyRange.prefix(name.append(Bytes.utf8("/")));
  }

  /**
   * Waits until the key of {@code lease} is the head of a queue. Cancelling the future leaves it.
   *
   * @param value the value of the key; null if it does not matter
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

  /** Grants a lease, and revokes it unless the caller reaches the head. */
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

  /** After a restore from a backup, new keys get revisions again that callers have had. */
  private Revision newestHeld() {
    Revision store = Wire.revision(context.store().revision());
    return Collections.min(List.of(newestHeld, store));
  }

  /** Callers with the same lease have the same key, and so share one wait. */
  private QueueWait waitOf(KeyRange queue, LeaseId lease) {
    Bytes key = queue.start().append(Bytes.utf8(Long.toString(lease.value(), 16)));
    return waits.computeIfAbsent(
        key,
        absent -> {
          QueueWait wait = new QueueWait(context, removals, queue, key, lease, newestHeld());
          var unused = wait.ended().thenRun(() -> waits.remove(key));
          return wait;
        });
  }

  /**
   * Deletes a key.
   *
   * @param created the create revision that the key must have; null for any
   */
  public CompletableFuture<ResponseHeader> leave(Bytes key, @Nullable Revision created) {
    // It is safe to retry, so it need not wait for a member that has stalled.
    AsyncKvClient kv = context.kvWithTimeout().with(call -> call.dropIn(false));
    return key.isEmpty() ? emptyKey() : inTask(() -> removals.remove(kv, key, created));
  }

  /** Changes the value of a key if it has this create revision. */
  public CompletableFuture<TxnResult> update(Bytes key, Revision created, Bytes value) {
    return key.isEmpty()
        ? emptyKey()
        : context.kvWithTimeout().txn(QueueWait.update(key, created, value));
  }

  private static <T> CompletableFuture<T> emptyKey() {
    return CompletableFuture.failedFuture(
        JetcdCalls.refusal(Code.EMPTY_KEY, "call", "a key must not be empty"));
  }

  /** Reads the head of a queue; empty if the queue is. */
  public CompletableFuture<Optional<QueueHead>> head(Bytes name) {
    return Operations.map(
        "leader",
        context
            .kvWithTimeout()
            .get(keys(name), get -> get.sort(SortTarget.CREATE, SortOrder.ASCEND).limit(1)),
        found -> found.kvs().stream().findAny().map(kv -> new QueueHead(found.header(), kv)));
  }

  /**
   * Fails all waits, and gives their keys a moment to be deleted. Others would have to wait for
   * them until their leases end.
   */
  public void close() {
    context
        .calls()
        .direct()
        .scheduler()
        .closeWait()
        .await(inTask(this::giveUp), CloseWait.AT_CLIENT_CLOSE);
  }

  private CompletableFuture<Void> giveUp() {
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
