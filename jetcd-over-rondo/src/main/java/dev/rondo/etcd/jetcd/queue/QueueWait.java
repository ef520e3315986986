package dev.rondo.etcd.jetcd.queue;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.kv.SortOrder;
import dev.rondo.etcd.kv.SortTarget;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Puts a key into a queue, and waits until it is the head. It watches only the key before its own,
 * so that a release wakes up one client and not all. Used in the tasks of the context only.
 */
final class QueueWait {
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);

  /** A call of {@code lock} or {@code campaign}. */
  record Caller<T>(CompletableFuture<T> future, Function<QueueHead, T> result) {
    /** Returns false if the caller has given up. */
    boolean accept(QueueHead own) {
      return future.complete(result.apply(own));
    }
  }

  private final QueueContext context;
  private final KeyRemovals removals;
  private final KeyRange queue;
  private final Bytes key;
  private final LeaseId lease;
  private final Revision newestHeld;
  private final Backoff backoff;
  private final List<Caller<?>> callers = new ArrayList<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private CompletableFuture<Void> change =
      CompletableFuture.completedFuture(null); // of the key before this one
  private @Nullable Bytes value;
  private Revision created = Revision.NONE;
  private int epoch; // of the store when the key was asked for
  private boolean isStarted;
  private boolean mayHavePut;

  /**
   * Whether the wait must start over: that caller may have unlocked since the key was last read.
   */
  private boolean hasNewCaller;

  /** False while an earlier call may hold the lock with this key, which must stay then. */
  private boolean isRemovable;

  /**
   * Creates a wait.
   *
   * @param newestHeld no earlier call holds a key that was created after this revision
   */
  QueueWait(
      QueueContext context,
      KeyRemovals removals,
      KeyRange queue,
      Bytes key,
      LeaseId lease,
      Revision newestHeld) {
    this.newestHeld = newestHeld;
    this.context = context;
    this.removals = removals;
    this.queue = queue;
    this.key = key;
    this.lease = lease;
    this.backoff =
        new Backoff(context.calls().direct().scheduler(), INITIAL_BACKOFF, MAX_BACKOFF, 0.25);
  }

  /** Returns a transaction that changes the value of a key if it has this create revision. */
  static Txn update(Bytes key, Revision created, Bytes value) {
    return Txn.when(Compare.exists(key), Compare.createRevision(key).isEqualTo(created))
        .then(Op.put(key, value, PutOptions::ignoreLease));
  }

  CompletableFuture<Void> ended() {
    return ended;
  }

  void add(Caller<?> caller, @Nullable Bytes newValue) {
    callers.add(caller);
    value = newValue;
    var unused =
        caller.future().whenCompleteAsync((result, failure) -> left(caller), context.tasks());
    if (isStarted) {
      hasNewCaller = true;
      change.complete(null);
    } else {
      start();
    }
  }

  private void start() {
    isStarted = true;
    hasNewCaller = false;
    removals.beforeUse(key, this::join);
  }

  private void left(Caller<?> caller) {
    callers.remove(caller);
    if (callers.isEmpty() && change.cancel(true)) {
      end();
    }
  }

  void failCallers(Throwable failure) {
    callers.forEach(caller -> caller.future().completeExceptionally(failure));
  }

  private void join() {
    if (callers.isEmpty() && !mayHavePut) {
      end();
      return;
    }
    epoch = context.store().epoch();
    Op put = Op.put(key, value == null ? Bytes.EMPTY : value, options -> options.lease(lease));
    Txn txn =
        Txn.when(Compare.missing(key))
            .then(newest(Revision.NONE), put, Op.get(key))
            .orElse(Op.get(key));
    // If callers are told of a timeout, it must be their own.
    AsyncKvClient kv = context.isWaitForReady() ? context.kv() : context.kvWithTimeout();
    send(kv, txn, this::joined, this::notJoined);
  }

  private void joined(TxnResult result) {
    KeyValue own = result.get(result.results().size() - 1).kvs().get(0);
    created = own.createRevision();
    // A key that exists may have been put by an earlier attempt of this wait, or by a proxy's.
    isRemovable |= result.succeeded() || created.compareTo(newestHeld) > 0;
    if (result.succeeded()) {
      decide(new QueueHead(result.header(), own), result.get(0).kvs());
    } else {
      check();
    }
  }

  private void notJoined(Throwable failure) {
    if (!(failure instanceof EtcdException known)) {
      fail(failure);
      return;
    }
    if (known.code().category() != Code.Category.RETRY_LATER) {
      failCallers(failure);
      hasNewCaller = false;
      if (mayHavePut || known.outcome() == WriteOutcome.UNKNOWN) {
        send(
            context.kvWithoutTimeout(),
            Txn.of(Op.get(key)),
            this::foundLeftover,
            unread -> endUnlessWanted());
      } else {
        end();
      }
      return;
    }
    // If etcd has refused the put, a proxy may have sent it before.
    mayHavePut |= known.code().outcome() == WriteOutcome.NOT_APPLIED;
    if (known.outcome() == WriteOutcome.UNKNOWN) {
      mayHavePut = true;
      removals.putUnanswered(key);
    } else if (!context.isWaitForReady() || known instanceof MisconfigurationException) {
      failCallers(failure);
    }
    context.after(backoff.next(), this::start);
  }

  /** Handles what a put has left whose callers were told of a failure. */
  private void foundLeftover(TxnResult result) {
    for (KeyValue own : result.get(0).kvs()) {
      created = own.createRevision();
      isRemovable |= created.compareTo(newestHeld) > 0;
    }
    endUnlessWanted();
  }

  private void endUnlessWanted() {
    if (hasNewCaller) {
      start();
    } else {
      end();
    }
  }

  /** Reads the newest key that was created up to a revision; {@code NONE} for no limit. */
  private Op newest(Revision upTo) {
    return Op.get(
        queue,
        get ->
            get.maxCreateRevision(upTo)
                .sort(SortTarget.CREATE, SortOrder.DESCEND)
                .limit(1)
                .keysOnly());
  }

  private void check() {
    send(
        context.kvWithoutTimeout(),
        Txn.of(Op.get(key), newest(Revision.of(created.value() - 1))),
        this::checked,
        this::fail);
  }

  private void checked(TxnResult result) {
    List<KeyValue> own = result.get(0).kvs();
    if (own.isEmpty() || !own.get(0).createRevision().equals(created)) {
      keyLost();
    } else {
      decide(new QueueHead(result.header(), own.get(0)), result.get(1).kvs());
    }
  }

  private void keyLost() {
    isRemovable = false;
    if (hasNewCaller || epoch != context.store().epoch()) { // a restore takes keys of live leases
      start();
    } else { // with the text of etcd's lock service, which programs look for
      fail(JetcdCalls.refusal(Code.UNKNOWN, "lock", "mutex: session is expired"));
    }
  }

  private void decide(QueueHead own, List<KeyValue> older) {
    isRemovable |= !older.isEmpty();
    if (callers.isEmpty()) {
      end();
    } else if (hasNewCaller) {
      start();
    } else if (value != null && !value.equals(own.kv().value())) {
      send(context.kvWithoutTimeout(), update(key, created, value), updated -> check(), this::fail);
    } else if (older.isEmpty()) {
      hold(own);
    } else {
      await(older.get(0).key(), own.header().revision());
    }
  }

  private void await(Bytes older, Revision revision) {
    change = context.nextChange(older, revision);
    var unused =
        change.whenComplete(
            (none, failure) -> {
              if (failure == null) {
                check();
              } else if (!(failure instanceof CancellationException)) {
                fail(failure);
              }
            });
  }

  private void hold(QueueHead own) {
    for (Caller<?> caller : callers) {
      if (caller.accept(own)) {
        isRemovable = false;
      }
    }
    end();
  }

  private void fail(Throwable failure) {
    failCallers(failure);
    end();
  }

  /** Ends the wait, and deletes a key that nobody needs. */
  private void end() {
    if (isRemovable) {
      var unused = removals.remove(context.kvWithoutTimeout(), key, created);
    }
    ended.complete(null);
  }

  private static void send(
      AsyncKvClient kv, Txn txn, Consumer<TxnResult> next, Consumer<Throwable> failed) {
    var unused =
        kv.txn(txn)
            .thenAccept(next)
            .exceptionally(
                failure -> {
                  failed.accept(requireNonNull(failure.getCause()));
                  return null;
                });
  }
}
