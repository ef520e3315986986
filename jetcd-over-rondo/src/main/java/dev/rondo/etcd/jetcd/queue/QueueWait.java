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
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.coordination.recheck.QueueRecheck;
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
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Puts one lease's key into a queue, and waits until that key is the oldest. All concurrent callers
 * that use the same lease for the same queue share one instance.
 *
 * <p>The wait watches only the key directly ahead of its own key, so that releasing a lock wakes up
 * one client instead of all of them. A watch can lose events, so the wait also reads the queue from
 * time to time ({@link QueueRecheck}). Not thread-safe: use it only on the {@link
 * QueueContext#tasks} executor.
 */
final class QueueWait {
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);

  /** A call of {@code lock} or {@code campaign}. */
  record Caller<T>(CompletableFuture<T> future, Function<QueueHead, T> result) {
    /**
     * Completes the caller's future. Returns false if that future was already done, for example
     * because the caller has cancelled it.
     */
    boolean accept(QueueHead own) {
      return future.complete(result.apply(own));
    }
  }

  private final QueueContext context;
  private final KeyRemovals removals;
  private final ForeignKeyWarning foreignKeys;
  private final KeyRange queue;
  private final Bytes key;
  private final LeaseId lease;
  private final Revision newestHeld;
  private final Backoff backoff;
  private final QueueRecheck recheck;
  private final List<Caller<?>> callers = new ArrayList<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Completes when the key directly ahead in the queue changes. */
  private CompletableFuture<Void> change = CompletableFuture.completedFuture(null);

  private Bytes awaited = Bytes.EMPTY; // the key directly ahead
  private long position; // at the latest read
  private @Nullable Bytes value;
  private Revision created = Revision.NONE;
  private int epoch; // The store's epoch when the put was sent. A restore changes the epoch.
  private boolean isStarted;
  private boolean mayHavePut;

  /**
   * Whether another caller has been added since the wait last started. The wait must then start
   * over, because that caller may have unlocked, and so deleted the key, since the key was last
   * read.
   */
  private boolean hasNewCaller;

  /**
   * Whether the key must be deleted when the wait ends. False if a caller holds the lock with this
   * key, or if an earlier call might still hold it.
   */
  private boolean isRemovable;

  /**
   * Creates a wait, which starts when its first caller is added.
   *
   * @param newestHeld an upper bound for the create revisions of the keys with which earlier calls
   *     hold a lock. A key with a higher create revision cannot belong to such a call.
   */
  QueueWait(
      QueueContext context,
      KeyRemovals removals,
      ForeignKeyWarning foreignKeys,
      KeyRange queue,
      Bytes key,
      LeaseId lease,
      Revision newestHeld) {
    this.newestHeld = newestHeld;
    this.context = context;
    this.removals = removals;
    this.foreignKeys = foreignKeys;
    this.queue = queue;
    this.key = key;
    this.lease = lease;
    this.backoff = new Backoff(context.scheduler(), INITIAL_BACKOFF, MAX_BACKOFF, 0.25);
    this.recheck = new QueueRecheck(context.scheduler(), context.tasks(), this::readAgain);
  }

  /**
   * Returns a transaction that changes a key's value if the key still has the given create
   * revision.
   */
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
    Bytes sent = value == null ? Bytes.EMPTY : value;
    Op put = Op.put(key, sent, options -> options.lease(lease));
    Txn txn =
        Txn.when(Compare.missing(key))
            .then(newest(Revision.NONE, 1), put, Op.get(key))
            .orElse(Op.get(key));
    // Without waitForReady, a timeout is reported to the callers, so it must be the timeout that
    // the application has configured.
    AsyncKvClient kv = context.isWaitForReady() ? context.kv() : context.kvWithTimeout();
    send(
        kv.with(call -> call.queueUpdate(true)),
        txn,
        this::joined,
        failure -> notJoined(failure, sent));
  }

  private void joined(TxnResult result) {
    KeyValue own = result.get(result.results().size() - 1).kvs().get(0);
    created = own.createRevision();
    // If the key already existed, an earlier attempt by this wait or by a proxy may have put it.
    // The key can be deleted if it is too new for any earlier call to hold it.
    isRemovable |= result.succeeded() || created.compareTo(newestHeld) > 0;
    if (result.succeeded()) {
      decide(new QueueHead(result.header(), own), result.get(0).kvs(), result.get(0).count());
    } else {
      check();
    }
  }

  private void notJoined(Throwable failure, Bytes sent) {
    if (!(failure instanceof EtcdException known)) {
      fail(failure);
      return;
    }
    // The put does nothing if the key exists, so repeating it settles what a lost slot leaves open.
    boolean isSlotLost = known.code() == Code.SLOT_LOST || known.code() == Code.RESULT_LOST;
    if (known.code().category() != Code.Category.RETRY_LATER && !isSlotLost) {
      failCallers(failure);
      hasNewCaller = false;
      if (mayHavePut || known.outcome() == WriteOutcome.UNKNOWN) {
        send(
            context.kvWithoutTimeout(),
            Txn.of(Op.get(key)),
            this::foundLeftover,
            unread -> restartOrEnd());
      } else {
        end();
      }
      return;
    }
    // Even if etcd has rejected this attempt, a proxy may have sent an earlier attempt that was
    // applied.
    mayHavePut |= known.code().outcome() == WriteOutcome.NOT_APPLIED;
    if (known.outcome() == WriteOutcome.UNKNOWN) {
      mayHavePut = true;
      if (!isSlotLost) { // without its slot, the put cannot be applied later
        removals.putUnanswered(key, sent);
      }
    } else if (!context.isWaitForReady() || known instanceof MisconfigurationException) {
      failCallers(failure);
    }
    context.after(backoff.next(), this::start);
  }

  /**
   * Handles the read that follows a failed put. The callers have been told of the failure, but the
   * put may have created the key anyway, and the key then needs to be deleted.
   */
  private void foundLeftover(TxnResult result) {
    for (KeyValue own : result.get(0).kvs()) {
      created = own.createRevision();
      isRemovable |= created.compareTo(newestHeld) > 0;
    }
    restartOrEnd();
  }

  private void restartOrEnd() {
    if (hasNewCaller) {
      start();
    } else {
      end();
    }
  }

  /**
   * Returns an operation that reads the queue's newest keys among those that were created at or
   * before {@code upTo}. {@link Revision#NONE} means no limit.
   */
  private Op newest(Revision upTo, int limit) {
    return Op.get(
        queue,
        get ->
            get.maxCreateRevision(upTo)
                .sort(SortTarget.CREATE, SortOrder.DESCEND)
                .limit(limit)
                .keysOnly());
  }

  /** Returns a read of the own key, and of enough older keys to tell the waiter's position. */
  private Txn readPlace() {
    return Txn.of(Op.get(key), newest(Revision.of(created.value() - 1), QueueRecheck.FAR));
  }

  private Optional<KeyValue> ownKeyIn(TxnResult place) {
    return place.get(0).kvs().stream()
        .filter(own -> own.createRevision().equals(created))
        .findAny();
  }

  private void check() {
    send(context.kvWithoutTimeout(), readPlace(), this::checked, this::fail);
  }

  private void checked(TxnResult place) {
    List<KeyValue> older = place.get(1).kvs();
    ownKeyIn(place)
        .ifPresentOrElse(
            own -> decide(new QueueHead(place.header(), own), older, older.size()), this::keyLost);
  }

  private void keyLost() {
    isRemovable = false;
    // A restore from a backup can remove the key although its lease is alive, so a new epoch is
    // also a reason to join the queue again.
    if (hasNewCaller || epoch != context.store().epoch()) {
      start();
    } else { // Use the same text as etcd's lock service, because applications check for it.
      fail(JetcdCalls.refusal(Code.UNKNOWN, "lock", "mutex: session is expired"));
    }
  }

  /**
   * Holds the lock or waits.
   *
   * @param older begins with the key directly ahead of the own key
   */
  private void decide(QueueHead own, List<KeyValue> older, long position) {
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
      foreignKeys.check(queue, older.get(0));
      await(older.get(0).key(), own.header().revision(), position);
    }
  }

  private void await(Bytes older, Revision revision, long position) {
    awaited = older;
    change = context.nextChange(older, revision);
    readAgainLater(position);
    var unused =
        change.whenComplete(
            (none, failure) -> {
              recheck.stop();
              if (failure == null) {
                check();
              } else if (!(failure instanceof CancellationException)) {
                fail(failure);
              }
            });
  }

  private void readAgainLater(long position) {
    this.position = position;
    recheck.start(position);
  }

  /** Reads the queue while the watch stays open, and ends the wait if the watch has missed that. */
  private void readAgain() {
    CompletableFuture<Void> current = change;
    var unused =
        context
            .kvForRechecks()
            .txn(readPlace())
            .whenComplete(
                (place, failure) -> {
                  if (current.isDone()) {
                    return;
                  }
                  if (failure != null) {
                    readAgainLater(position);
                  } else if (isStillWaiting(place)) {
                    readAgainLater(place.get(1).kvs().size());
                  } else {
                    current.complete(null);
                  }
                });
  }

  private boolean isStillWaiting(TxnResult place) {
    return ownKeyIn(place).isPresent()
        && place.get(1).kvs().stream().anyMatch(older -> older.key().equals(awaited));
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

  /** Ends the wait, and deletes the key unless a caller holds, or may hold, the lock with it. */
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
