package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.coordination.mirror.QueueMirror;
import dev.rondo.etcd.coordination.mirror.Waiter;
import dev.rondo.etcd.kv.AsyncKvClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire a lock, a semaphore permit or a leadership. All mutable state is confined
 * to the task loop ({@link Recipes#tasks}).
 *
 * <p>The contender joins the lock's queue by putting its own key ({@link QueueJoin}), and reads
 * which keys are older ({@link PlaceReader}). It holds the lock as soon as there are fewer older
 * keys than permits. Until then, it waits for older keys to be deleted: by itself ({@link
 * OlderKeysWait}), or on a shared {@link QueueMirror} if this client has many contenders for the
 * lock. If the attempt fails, the contender removes its key again.
 *
 * @param <H> the handle that a successful attempt returns
 */
final class Contender<H extends HeldLock> {
  /** The longest timeout that a call may have. Also used where a wait should have no time limit. */
  static final Duration MAX_TIMEOUT = Duration.ofDays(365);

  static final Duration SESSION_RETRY_DELAY = Duration.ofMillis(200);

  private final Recipes recipes;
  private final QueueRole role;
  private final ContenderTimer timer;
  private final ObservedCall observed;
  private final Function<QueueKey, H> hold;

  /**
   * The result of the attempt. It is empty if others still hold the lock when the allowed wait is
   * over.
   */
  private final CompletableFuture<Optional<H>> outcome = new CompletableFuture<>();

  private final ContenderCalls calls = new ContenderCalls(this::kv, outcome::isDone);

  // completes after clean-up
  private final CompletableFuture<Void> left = new CompletableFuture<>();
  private @Nullable QueueMirror mirror; // null unless the contender is exclusive and may wait
  private @Nullable InQueue inQueue; // null before there is a session

  private Contender(
      Recipes recipes, QueueRole role, ContenderTimer timer, Function<QueueKey, H> hold) {
    this.recipes = recipes;
    this.role = role;
    this.timer = timer;
    this.hold = hold;
    this.observed = recipes.startObserved(role.operation());
  }

  /**
   * Starts an attempt.
   *
   * @param hold creates the handle once the lock has been acquired
   */
  static <H extends HeldLock> Acquisition<H> start(
      Recipes recipes, QueueRole role, ContenderTimer timer, Function<QueueKey, H> hold) {
    Contender<H> contender = new Contender<>(recipes, role, timer, hold);
    if (recipes.heldLocks().admit(contender.outcome, contender.left)) {
      var unused =
          contender.outcome.whenComplete((holding, failure) -> contender.trackLeaving(failure));
      recipes.tasks().execute(contender::run);
    }
    return new Acquisition<>(
        contender.outcome,
        contender.observed,
        recipes.scheduler(),
        role.operation(),
        timer.callersTimeout());
  }

  /**
   * After a failure, makes closing the connection wait for the removal of the key. This runs on the
   * thread that ends the attempt rather than in the task loop, because that thread may close the
   * connection right afterwards.
   */
  private void trackLeaving(@Nullable Throwable failure) {
    if (failure != null) {
      var unused = recipes.scheduler().closeWait().track(left);
    }
  }

  private void run() {
    if (role.isExclusive() && timer.mayWait()) {
      mirror = recipes.mirrors().enter(recipes.prefix(), role.keys());
    }
    timer.start(this::timeOut);
    var unused = outcome.whenCompleteAsync((holding, failure) -> ended(), recipes.tasks());
    openSession();
  }

  /**
   * Fails the attempt with a message that says what the contender was waiting for: either the
   * cluster, or another contender's key, from which the user can identify that contender. If this
   * client holds the same lock, the caller may be waiting for itself, so the message says that.
   */
  private void timeOut() {
    fail(new TimeoutException(recipes.connection().outageReason().orElseGet(this::awaitedKey)));
  }

  private String awaitedKey() {
    Optional<Bytes> older = inQueue == null ? Optional.empty() : inQueue.awaitedKey();
    if (older.isEmpty() || !timer.timeoutCoversWait()) {
      return "no response from the cluster. Try again, or use a longer timeout";
    }
    String line = older.get().utf8().replaceAll("\\R|\\p{Cc}", "?");
    Optional<String> own = recipes.heldLocks().kindHeldAt(recipes.fullRange(role));
    if (own.isPresent()) {
      return "this client itself holds the "
          + own.get()
          + " with this name; waited for "
          + line
          + " to be deleted. If the caller is that holder, release first, because an acquisition"
          + " cannot be nested, upgraded or downgraded. Otherwise, wait longer";
    }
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
                    inQueue = new InQueue(new QueueKey(recipes, opened, role));
                    inQueue.join();
                  } else if (recipes.isRetryable(failure)) {
                    recipes.later(SESSION_RETRY_DELAY, this::openSession);
                  } else {
                    fail(failure);
                  }
                });
  }

  private void fail(@Nullable Throwable failure) {
    outcome.completeExceptionally(failure);
  }

  /** Cleans up after the attempt has succeeded, failed or been cancelled. */
  private void ended() {
    timer.stop();
    if (inQueue == null) {
      left.complete(null);
    } else {
      inQueue.leave();
    }
    if (mirror != null) {
      mirror.leave();
    }
  }

  /** The part of the attempt that follows once there is a session, and therefore a key. */
  private final class InQueue implements QueueJoin.Owner {
    private final QueueKey own;
    private final PlaceReader places;
    private final QueueJoin join;
    private @Nullable OlderKeysWait wait; // the latest wait without a mirror
    private boolean isOldest; // whether the mirror has shown that no key is ahead
    private boolean isHolding;

    InQueue(QueueKey own) {
      this.own = own;
      this.places = new PlaceReader(recipes, own, calls);
      this.join = new QueueJoin(recipes, own, calls, places, mirror, this);
    }

    void join() {
      var unused = own.loss().thenRun(() -> fail(own.session().ended(role.operation())));
      join.start(/* onlyIfFree= */ !timer.mayWait() && role.permits() == 1);
    }

    @Override
    public void onJoined(CompletableFuture<QueuePlace> place) {
      decideOn(place);
    }

    @Override
    public void onJoinedBehind(QueueMirror shared, long keysAhead) {
      if (keysAhead == 0) {
        hold();
      } else if (!outcome.isDone()) {
        timer.beginWait(this::wakeUp);
        shared.add(
            new Waiter(
                own.key(), own.identity(), keysAhead, this::hold, this::takeTurn, this::wakeUp));
      }
    }

    @Override
    public void onTaken() {
      outcome.complete(Optional.empty());
    }

    @Override
    public void onFailure(Throwable failure) {
      fail(failure);
    }

    private void decideOn(CompletableFuture<QueuePlace> reading) {
      var unused =
          reading.whenComplete(
              (place, failure) -> {
                if (failure != null) {
                  fail(CompletionExceptions.unwrapped(failure));
                } else if (!outcome.isDone()) {
                  decide(place);
                }
              });
    }

    private void decide(QueuePlace place) {
      List<KeyValue> older = place.older();
      if (role.permits() > 1 && !older.isEmpty() && !older.get(0).value().equals(role.value())) {
        fail(otherPermits(older.get(0)));
      } else if (older.size() < role.permits()) {
        hold();
      } else if (timer.mayWait()) {
        timer.beginWait(this::wakeUp);
        wait = new OlderKeysWait(recipes, own, places, place, this::wakeUp);
        wait.start(kv());
      } else {
        giveUp();
      }
    }

    private EtcdException otherPermits(KeyValue oldest) {
      return EtcdException.of(
          Code.FAILED_PRECONDITION,
          WriteOutcome.NOT_APPLIED,
          role.operation(),
          ("the number of permits is %s here, but %s for the current holders. Use the same"
                  + " number everywhere, and a name that no lock or election uses")
              .formatted(role.permits(), QueueRole.permitsOf(oldest)),
          null);
    }

    /**
     * Reads the contender's own key, once the mirror has no older key. The mirror's events may be
     * late, so the key may have been deleted since, and another contender may hold the lock.
     */
    private void takeTurn() {
      isOldest = true;
      wakeUp();
    }

    /**
     * Stops waiting and reads the queue again. This also runs when the allowed wait is over,
     * because a watch without events does not prove that others still hold the lock: a watch is
     * just as silent during an outage.
     */
    private void wakeUp() {
      stopWaiting();
      timer.endWait(Contender.this::timeOut);
      decideOn(isOldest ? places.readOwnKey() : places.read());
    }

    private void stopWaiting() {
      if (wait != null) {
        wait.stop();
      }
      if (mirror != null) {
        mirror.remove(own.key());
      }
    }

    Optional<Bytes> awaitedKey() {
      return Optional.ofNullable(wait)
          .flatMap(OlderKeysWait::awaitedKey)
          .or(() -> mirror == null ? Optional.empty() : mirror.holderAheadOf(own.key()));
    }

    private void hold() {
      if (outcome.isDone()) {
        return;
      }
      if (!own.session().isAlive()) {
        fail(own.session().ended(role.operation()));
        return;
      }
      H held = hold.apply(own);
      // Added before the caller gets the lock, because the caller may release it at once.
      recipes.heldLocks().add(held, role.operation(), recipes.fullRange(role), held::isHeld);
      isHolding = outcome.complete(Optional.of(held));
      if (isHolding) {
        var unused = own.loss().thenRun(() -> recipes.heldLocks().remove(held));
        own.startHolding();
      } else {
        recipes.heldLocks().remove(held);
      }
    }

    /**
     * Completes the attempt with an empty result. The key is removed first, because the caller's
     * next attempt would otherwise mistake it for another holder's key.
     */
    private void giveUp() {
      own.remove(observed, left);
      var unused = left.thenRun(() -> outcome.complete(Optional.empty()));
    }

    void leave() {
      stopWaiting();
      if (isHolding) {
        left.complete(null);
      } else if (!own.isRemoved()) {
        removeAfterPut();
      }
    }

    /**
     * Removes the key after an unsuccessful attempt. If the put of the key is still in flight, this
     * first waits up to one call timeout for the response. Without a response, the put could be
     * applied at any later time, so the client would have to keep looking for the key.
     */
    private void removeAfterPut() {
      Timer limit = recipes.tasks().after(recipes.kv().settings().timeout(), calls::cancel);
      var unused =
          join.latestPut()
              .whenComplete(
                  (result, failure) -> {
                    limit.cancel();
                    calls.cancel();
                    own.remove(left);
                  });
    }
  }
}
