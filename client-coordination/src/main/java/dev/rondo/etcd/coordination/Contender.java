package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire a lock, a permit or the leadership, from joining the queue to leaving it.
 * Its state is used in the recipes' tasks only.
 *
 * <p>The contender puts a key of its own, and holds as soon as few enough keys are older. Until
 * then it watches the newest of those, so that a release wakes up one contender and not all.
 *
 * @param <H> what the contender gets
 */
final class Contender<H extends HeldLock> {
  /** The longest timeout of a call. */
  static final Duration LONGEST = Duration.ofDays(365);

  static final Duration SESSION_RETRY_DELAY = Duration.ofMillis(200);

  private final Recipes recipes;
  private final QueueRole role;
  private final ContenderTimer timer;
  private final ObservedCall observed;
  private final Backoff joinBackoff;
  private final Function<QueueKey, H> hold;

  /** What became of the attempt; empty if others still hold when its wait is over. */
  private final CompletableFuture<Optional<H>> outcome = new CompletableFuture<>();

  private final KeyWatches watches = new KeyWatches();
  private final CompletableFuture<Void> left = new CompletableFuture<>(); // no key is to be removed
  private @Nullable QueueKey key; // from when there is a session until giveUp()
  private CompletableFuture<?> call = CompletableFuture.completedFuture(null); // the last one
  private CompletableFuture<?> joined = call; // when the last put of the key has been handled
  private final Set<Bytes> awaited = new LinkedHashSet<>(); // older keys, of which one must go
  private boolean isHolding;

  private Contender(
      Recipes recipes, QueueRole role, ContenderTimer timer, Function<QueueKey, H> hold) {
    this.recipes = recipes;
    this.role = role;
    this.timer = timer;
    this.hold = hold;
    this.joinBackoff = new Backoff(recipes.scheduler());
    this.observed = recipes.startObserved(role.operation());
  }

  /**
   * Starts an attempt.
   *
   * @param hold makes what the contender gets
   */
  static <H extends HeldLock> Acquisition<H> start(
      Recipes recipes, QueueRole role, ContenderTimer timer, Function<QueueKey, H> hold) {
    Contender<H> contender = new Contender<>(recipes, role, timer, hold);
    var unused =
        contender.outcome.whenComplete((holding, failure) -> contender.trackLeaving(failure));
    recipes.tasks().execute(contender::run);
    return new Acquisition<>(
        contender.outcome,
        contender.observed,
        recipes.scheduler(),
        role.operation(),
        timer.callersTimeout());
  }

  /** Runs on the thread that ends the attempt, which may close the connection next. */
  private void trackLeaving(@Nullable Throwable failure) {
    if (failure != null) {
      var unused = recipes.scheduler().closeWait().track(left);
    }
  }

  private void run() {
    timer.start(this::timeOut);
    var unused = outcome.whenCompleteAsync((holding, failure) -> ended(), recipes.tasks());
    openSession();
  }

  /** Says what the contender waits for: the cluster, or a key, so that its owner can be found. */
  private void timeOut() {
    fail(new TimeoutException(recipes.connection().outageReason().orElseGet(this::awaitedKey)));
  }

  private String awaitedKey() {
    if (awaited.isEmpty() || !timer.timeoutCoversWait()) {
      return "no response from the cluster. Give it a longer timeout";
    }
    String line = awaited.iterator().next().utf8().replaceAll("\\R|\\p{Cc}", "?");
    return "others hold it; waited for "
        + line
        + " to be deleted. Wait longer, or have them release it";
  }

  private AsyncKvClient kv() {
    Duration whole = Durations.max(timer.callersTimeout(), Duration.ofMillis(1));
    return recipes
        .stepsOf(observed)
        .with(call -> call.timeout(whole).stepOf(role.operation(), timer.timeLeft()));
  }

  private void openSession() {
    if (outcome.isDone()) {
      return;
    }
    var unused =
        recipes
            .sessions()
            .get()
            .whenComplete(
                (opened, failure) -> {
                  if (outcome.isDone()) {
                    return;
                  }
                  if (opened != null) {
                    join(opened);
                  } else if (recipes.isRetryable(failure)) {
                    later(SESSION_RETRY_DELAY, this::openSession);
                  } else {
                    fail(failure);
                  }
                });
  }

  private void later(Duration pause, Runnable task) {
    recipes.scheduler().afterOrAtClose(pause, () -> recipes.tasks().execute(task));
  }

  private void join(Session session) {
    QueueKey own = new QueueKey(recipes, session, role);
    key = own;
    var unused = own.loss().thenRun(() -> fail(session.ended(role.operation())));
    join(own, !timer.mayWait() && role.permits() == 1);
  }

  /**
   * Puts the key. The get comes first, so that it finds the older keys only.
   *
   * @param onlyIfFree whether to put the key only if there is no other
   */
  private void join(QueueKey own, boolean onlyIfFree) {
    if (outcome.isDone()) {
      return;
    }
    List<Compare> conditions = new ArrayList<>(List.of(Compare.missing(own.key())));
    if (onlyIfFree) {
      conditions.add(Compare.missing(role.rivals()));
    }
    CompletableFuture<TxnResult> joining =
        kv().txn(
                Txn.when(conditions.toArray(Compare[]::new))
                    .then(
                        Op.get(role.rivals()),
                        Op.put(own.key(), role.value(), put -> put.lease(own.session().lease())))
                    .orElse(Op.get(role.rivals()), Op.get(own.key())));
    call = joining;
    joined =
        joining.whenComplete(
            (result, failure) -> {
              if (failure != null) {
                notJoined(own, failure, onlyIfFree);
              } else if (result.succeeded()) {
                own.created(result.header().revision());
                decide(own, result.get(0), result.header().revision());
              } else {
                refused(own, result);
              }
            });
  }

  private void notJoined(QueueKey own, Throwable failure, boolean onlyIfFree) {
    if (failure instanceof CancellationException) { // by leave()
      own.mayAppearLater();
    } else if (failure instanceof OutcomeUnknownException known && isFinalAnswer(known.code())) {
      own.mayExist();
      fail(failure);
    } else if (failure instanceof OutcomeUnknownException) {
      own.mayAppearLater();
      later(joinBackoff.next(), () -> join(own, onlyIfFree)); // finds the key if it was put
    } else {
      if (failure instanceof EtcdException known && known.code() == Code.LEASE_NOT_FOUND) {
        own.session().end(Session.LEASE_GONE); // earlier than its next renewal would
      } else if (failure instanceof EtcdException known
          && known.code().category() == Code.Category.RETRY_LATER) {
        own.mayExist(); // a proxy may have sent the request before the try that was refused
      }
      fail(failure);
    }
  }

  /** Returns whether the server is done with the request, and would answer the next one alike. */
  private static boolean isFinalAnswer(Code code) {
    return code == Code.NO_SPACE
        || code == Code.RESPONSE_TOO_LARGE
        || code == Code.PERMISSION_DENIED;
  }

  /** The key exists, put by an earlier attempt of the call, or others hold. */
  private void refused(QueueKey own, TxnResult result) {
    List<KeyValue> existing = result.get(1).kvs();
    if (!existing.isEmpty()) {
      own.created(existing.get(0).createRevision());
      check(own);
    } else if (role.queue(result.get(0).kvs()).isEmpty()) {
      join(own, false); // only names below this one are in use
    } else {
      outcome.complete(Optional.empty());
    }
  }

  /** Reads whether the key still exists, and which keys are older. */
  private void check(QueueKey own) {
    Revision before = Revision.of(own.created().value() - 1);
    CompletableFuture<TxnResult> reading =
        kv().txn(
                Txn.of(
                    Op.get(own.key()),
                    Op.get(role.rivals(), get -> get.maxCreateRevision(before))));
    call = reading;
    var unused =
        reading.whenComplete(
            (result, failure) -> {
              if (outcome.isDone()) {
                return;
              }
              if (failure != null) {
                fail(failure);
              } else if (own.isIn(result.get(0))) {
                decide(own, result.get(1), result.header().revision());
              } else {
                fail(keyDeleted());
              }
            });
  }

  private EtcdException keyDeleted() {
    return EtcdException.of(
        Code.LEASE_NOT_FOUND,
        WriteOutcome.NOT_APPLIED,
        role.operation(),
        "this attempt's key is no longer in the queue, because somebody deleted the key or the"
            + " session's lease has ended. Try again",
        null);
  }

  private void decide(QueueKey own, RangeResult found, Revision revision) {
    if (outcome.isDone()) {
      return;
    }
    List<KeyValue> older = role.queue(found.kvs());
    if (role.permits() > 1 && !older.isEmpty() && !older.get(0).value().equals(role.value())) {
      fail(
          EtcdException.of(
              Code.FAILED_PRECONDITION,
              WriteOutcome.NOT_APPLIED,
              role.operation(),
              ("the number of permits is %s here, but %s for the current holders. Use the same"
                      + " number everywhere, and a name that no lock or election uses")
                  .formatted(role.permits(), QueueRole.permitsOf(older.get(0))),
              null));
    } else if (older.size() < role.permits()) {
      hold(own);
    } else if (timer.mayWait()) {
      await(own, older, revision.next());
    } else {
      giveUp(own);
    }
  }

  /** Removes the key first, so that the caller's next attempt does not take it for a holder's. */
  private void giveUp(QueueKey own) {
    key = null;
    CompletableFuture<Void> removed = new CompletableFuture<>();
    own.remove(observed, removed);
    var unused = removed.thenRun(() -> outcome.complete(Optional.empty()));
  }

  private void hold(QueueKey own) {
    if (own.session().isAlive()) {
      isHolding = outcome.complete(Optional.of(hold.apply(own)));
      if (isHolding) {
        own.watchForLoss();
      }
    } else {
      fail(own.session().ended(role.operation()));
    }
  }

  /** Watches the own key, and those of which one must go. */
  private void await(QueueKey own, List<KeyValue> older, Revision from) {
    Bytes newest = older.get(older.size() - 1).key();
    boolean isExclusive = role.permits() == 1;
    timer.beginWait(() -> wakeUp(own));
    awaited.clear();
    awaited.addAll(isExclusive ? List.of(newest) : older.stream().map(KeyValue::key).toList());
    watch(
        own,
        isExclusive ? KeyRange.key(newest) : role.rivals(),
        from,
        deleted -> awaited.remove(deleted) && awaited.size() < role.permits());
    watch(own, KeyRange.key(own.key()), from, deleted -> true);
  }

  /** Checks the queue again after a deletion for which {@code isEnough} returns true. */
  private void watch(QueueKey own, KeyRange range, Revision from, Predicate<Bytes> isEnough) {
    watches.add(
        kv(),
        range,
        options -> options.startRevision(from).noPuts(),
        event -> event instanceof WatchEvent.Delete deleted && isEnough.test(deleted.key()),
        cause -> wakeUp(own));
  }

  /** Also follows a wait that is over: a silent watch does not prove that others still hold. */
  private void wakeUp(QueueKey own) {
    watches.close();
    timer.endWait(this::timeOut);
    check(own);
  }

  private void fail(@Nullable Throwable failure) {
    outcome.completeExceptionally(failure);
  }

  /** The attempt has succeeded, failed or was given up. */
  private void ended() {
    timer.stop();
    watches.close();
    if (!isHolding && key != null) {
      leave(key);
    } else {
      left.complete(null);
    }
  }

  /**
   * Removes the key. A put in flight gets the time of a call for its response, because without one
   * the key has to be watched for until the session ends.
   */
  private void leave(QueueKey own) {
    Timer limit = recipes.tasks().after(recipes.kv().settings().timeout(), () -> call.cancel(true));
    var unused =
        joined.whenComplete(
            (result, failure) -> {
              limit.cancel();
              call.cancel(true);
              own.remove(left);
            });
  }
}
