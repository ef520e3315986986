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
import dev.rondo.etcd.coordination.mirror.QueueMirror;
import dev.rondo.etcd.coordination.mirror.Waiter;
import dev.rondo.etcd.coordination.shared.CompletionExceptions;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.GetOptions;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire a lock, a semaphore permit or a leadership. All mutable state is confined
 * to the task loop ({@link Recipes#tasks}).
 *
 * <p>The contender joins the lock's queue by putting its own key. It holds the lock as soon as
 * there are fewer older keys than permits. Until then, it waits for older keys to be deleted. With
 * a single permit, it watches only the key directly ahead of its own, so that a release wakes up
 * one contender instead of all of them. If this client has many contenders for the lock, they wait
 * on a shared {@link QueueMirror} instead. If the attempt fails, the contender removes its key
 * again.
 *
 * @param <H> the handle that a successful attempt returns
 */
final class Contender<H extends HeldLock> {
  /** The longest timeout that a call may have. Also used where a wait should have no time limit. */
  static final Duration MAX_TIMEOUT = Duration.ofDays(365);

  static final Duration SESSION_RETRY_DELAY = Duration.ofMillis(200);

  /**
   * Limits how many older keys one transaction reads by name. etcd normally allows 128 operations.
   */
  private static final int MAX_KEYS_BY_NAME = 64;

  private final Recipes recipes;
  private final QueueRole role;
  private final QueueReader reader;
  private final ContenderTimer timer;
  private final ObservedCall observed;
  private final Backoff joinBackoff;
  private final Function<QueueKey, H> hold;

  /**
   * The result of the attempt. It is empty if others still hold the lock when the allowed wait is
   * over.
   */
  private final CompletableFuture<Optional<H>> outcome = new CompletableFuture<>();

  private final KeyWatches watches = new KeyWatches();
  // completes after clean-up
  private final CompletableFuture<Void> left = new CompletableFuture<>();
  private @Nullable QueueKey key; // null before there is a session, and after giveUp()
  private CompletableFuture<?> call = CompletableFuture.completedFuture(null); // the latest call
  private CompletableFuture<?> joined = call; // completes once the latest put has been handled
  private final Set<Bytes> awaited = new LinkedHashSet<>(); // older keys being waited for
  private List<KeyValue> ahead = List.of(); // the older keys when the first wait began
  private @Nullable QueueMirror mirror; // null unless the contender is exclusive and may wait
  private int maxKeysByName = MAX_KEYS_BY_NAME;
  private boolean isOldest; // whether the mirror has shown that no key is ahead
  private boolean isHolding;

  private Contender(
      Recipes recipes, QueueRole role, ContenderTimer timer, Function<QueueKey, H> hold) {
    this.recipes = recipes;
    this.role = role;
    this.reader = new QueueReader(recipes, role, role.rivals(), this::read);
    this.timer = timer;
    this.hold = hold;
    this.joinBackoff = new Backoff(recipes.scheduler());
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
    Optional<Bytes> older = awaited.stream().findFirst().or(this::holderInMirror);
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

  private Optional<Bytes> holderInMirror() {
    return mirror == null || key == null ? Optional.empty() : mirror.holderAheadOf(key.key());
  }

  private AsyncKvClient kv() {
    Duration whole = Durations.max(timer.callersTimeout(), Duration.ofMillis(1));
    return recipes
        .stepsOf(observed)
        .with(call -> call.timeout(whole).stepOf(role.operation(), timer.timeLeft()));
  }

  private CompletableFuture<RangeResult> read(KeyRange range, Consumer<GetOptions> options) {
    if (outcome.isDone()) {
      return CompletableFuture.failedFuture(new CancellationException());
    }
    CompletableFuture<RangeResult> reading = kv().get(range, options);
    call = reading;
    return reading;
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
    boolean onlyIfFree = !timer.mayWait() && role.permits() == 1;
    if (onlyIfFree && reader.isCrowded()) {
      joinIfListedAsFree(own);
    } else {
      join(own, onlyIfFree);
    }
  }

  /**
   * Lists the queue, and joins it only if it has no contender. A condition on the range would make
   * etcd load all foreign keys and their values while other writes wait. If callers joined without
   * any check, the keys of failed attempts would make the next attempts fail too.
   */
  private void joinIfListedAsFree(QueueKey own) {
    var unused =
        reader
            .readAll(0)
            .whenComplete(
                (found, thrown) -> {
                  if (thrown == null && found.keys().isEmpty()) {
                    join(own, false);
                  } else if (thrown == null) {
                    outcome.complete(Optional.empty());
                  } else if (!outcome.isDone()
                      && reader.shouldReadAgain(CompletionExceptions.unwrapped(thrown))) {
                    joinIfListedAsFree(own);
                  } else {
                    fail(CompletionExceptions.unwrapped(thrown));
                  }
                });
  }

  /**
   * Joins the queue by putting the contender's key. The transaction also makes the {@linkplain
   * QueueReader first read} of the queue, or only counts the keys if there is a mirror.
   *
   * @param onlyIfFree whether to put the key only if no competing key exists
   */
  private void join(QueueKey own, boolean onlyIfFree) {
    if (outcome.isDone()) {
      return;
    }
    List<Compare> conditions = new ArrayList<>(List.of(Compare.missing(own.key())));
    if (onlyIfFree) {
      conditions.add(Compare.missing(role.rivals()));
    }
    QueueMirror shared = onlyIfFree ? null : openMirror();
    CompletableFuture<TxnResult> joining =
        kv().with(settings -> settings.queueUpdate(true))
            .txn(
                Txn.when(conditions.toArray(Compare[]::new))
                    .then(
                        Op.get(
                            role.rivals(), shared == null ? reader::limit : GetOptions::countOnly),
                        Op.put(own.key(), role.value(), put -> put.lease(own.session().lease())))
                    .orElse(Op.get(role.rivals(), reader::limit), Op.get(own.key())));
    call = joining;
    joined =
        joining.whenComplete(
            (result, failure) -> {
              if (failure != null) {
                notJoined(own, failure, onlyIfFree);
              } else if (!result.succeeded()) {
                conditionFailed(own, result);
              } else if (shared == null) {
                own.created(result.header().revision());
                readOlder(own, result.get(0), result.header().revision());
              } else {
                own.created(result.header().revision());
                awaitOn(shared, own, result.get(0).count());
              }
            });
  }

  /** Returns the mirror of the queue, or null if this contender should watch the queue itself. */
  private @Nullable QueueMirror openMirror() {
    return mirror != null
            && !reader.isCrowded()
            && mirror.tryOpen(QueueReader.source(recipes, role))
        ? mirror
        : null;
  }

  private void awaitOn(QueueMirror shared, QueueKey own, long keysAhead) {
    if (keysAhead == 0) {
      decide(own, List.of(), own.created());
    } else if (!outcome.isDone()) {
      timer.beginWait(() -> wakeUp(own));
      shared.add(
          new Waiter(
              own.key(),
              own.identity(),
              keysAhead,
              () -> decide(own, List.of(), own.created()),
              () -> takeTurn(own),
              () -> wakeUp(own)));
    }
  }

  /**
   * Reads the contender's own key, once the mirror has no older key. The mirror's events may be
   * late, so the key may have been deleted since, and another contender may hold the lock.
   */
  private void takeTurn(QueueKey own) {
    isOldest = true;
    wakeUp(own);
  }

  private void notJoined(QueueKey own, Throwable failure, boolean onlyIfFree) {
    if (failure instanceof CancellationException) { // cancelled by leave()
      own.mayAppearLater();
    } else if (reader.shouldReadAgain(failure)) {
      own.mayExist();
      join(own, false); // finds the key if the put was applied
    } else if (failure instanceof OutcomeUnknownException known && isFinalAnswer(known.code())) {
      own.mayExist();
      fail(failure);
    } else if (failure instanceof OutcomeUnknownException) {
      own.mayAppearLater();
      // finds the key if the put was applied
      later(joinBackoff.next(), () -> join(own, onlyIfFree));
    } else {
      if (failure instanceof EtcdException known && known.code() == Code.LEASE_NOT_FOUND) {
        own.session().end(Session.LEASE_GONE); // without waiting for a renewal to notice
      } else if (failure instanceof EtcdException known
          && known.code().category() == Code.Category.RETRY_LATER) {
        own.mayExist(); // a proxy may have retried, and an earlier attempt may have been applied
      }
      fail(failure);
    }
  }

  /**
   * Returns whether this error means that the server has finished processing the request, and that
   * a retry would fail in the same way.
   */
  private static boolean isFinalAnswer(Code code) {
    return code == Code.NO_SPACE
        || code == Code.RESPONSE_TOO_LARGE
        || code == Code.PERMISSION_DENIED;
  }

  /**
   * Handles a join transaction whose condition was false. Either an earlier attempt has already put
   * this contender's key, or the key was to be put only if the lock is free and other keys exist.
   */
  private void conditionFailed(QueueKey own, TxnResult result) {
    List<KeyValue> existing = result.get(1).kvs();
    if (!existing.isEmpty()) {
      own.created(existing.get(0).createRevision());
      check(own);
    } else if (role.queue(result.get(0).kvs()).isEmpty()) {
      join(own, false); // the keys that were read are not contenders for this lock
    } else {
      outcome.complete(Optional.empty());
    }
  }

  /**
   * Reads the queue again, to see whether this contender's key still exists and which keys are
   * ahead of it. No contender can get ahead later, so in a crowded range it is enough to read the
   * keys that were ahead before.
   */
  private void check(QueueKey own) {
    boolean isByName =
        isOldest || (reader.isCrowded() && !ahead.isEmpty() && ahead.size() <= maxKeysByName);
    List<Op> reads = new ArrayList<>(List.of(Op.get(own.key())));
    if (isByName) {
      ahead.forEach(older -> reads.add(Op.get(older.key())));
    } else {
      // With a revision filter, etcd loads the whole range whatever the limit.
      Revision newest =
          reader.isUncrowded() ? Revision.of(own.created().value() - 1) : Revision.NONE;
      reads.add(Op.get(role.rivals(), get -> reader.limit(get.maxCreateRevision(newest))));
    }
    CompletableFuture<TxnResult> reading = kv().txn(Txn.of(reads.toArray(Op[]::new)));
    call = reading;
    var unused =
        reading.whenComplete(
            (result, failure) -> {
              if (outcome.isDone()) {
                return;
              }
              if (isByName
                  && !isOldest
                  && failure instanceof EtcdException e
                  && e.code() == Code.TOO_MANY_OPS) {
                maxKeysByName = 0;
                check(own);
              } else if (failure != null) {
                readFailed(own, failure);
              } else if (!own.isIn(result.get(0))) {
                fail(keyDeleted());
              } else if (isByName) {
                List<KeyValue> found = new ArrayList<>();
                for (int i = 1; i < reads.size(); i++) {
                  found.addAll(result.get(i).kvs());
                }
                decide(own, role.queue(found), result.header().revision());
              } else {
                readOlder(own, result.get(1), result.header().revision());
              }
            });
  }

  /** Reads what the first read has left out, if anything, and then decides. */
  private void readOlder(QueueKey own, RangeResult first, Revision revision) {
    var unused =
        reader
            .complete(first, revision, role.permits() > 1 ? 1 : 0)
            .whenComplete(
                (queue, failure) -> {
                  if (failure != null) {
                    readFailed(own, CompletionExceptions.unwrapped(failure));
                  } else {
                    decide(own, queue, revision);
                  }
                });
  }

  private void readFailed(QueueKey own, Throwable failure) {
    if (!outcome.isDone() && reader.shouldReadAgain(failure)) {
      check(own);
    } else {
      fail(failure);
    }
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

  private void decide(QueueKey own, List<KeyValue> queue, Revision revision) {
    if (outcome.isDone()) {
      return;
    }
    List<KeyValue> older =
        queue.stream().filter(kv -> kv.createRevision().compareTo(own.created()) < 0).toList();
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

  /**
   * Completes the attempt with an empty result. The key is removed first, because the caller's next
   * attempt would otherwise mistake it for another holder's key.
   */
  private void giveUp(QueueKey own) {
    key = null;
    CompletableFuture<Void> removed = new CompletableFuture<>();
    own.remove(observed, removed);
    var unused = removed.thenRun(() -> outcome.complete(Optional.empty()));
  }

  private void hold(QueueKey own) {
    if (own.session().isAlive()) {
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
    } else {
      fail(own.session().ended(role.operation()));
    }
  }

  /**
   * Waits for this contender's turn by watching the older keys. Also watches the contender's own
   * key, in case somebody deletes it.
   */
  private void await(QueueKey own, List<KeyValue> older, Revision from) {
    Bytes newest = older.get(older.size() - 1).key();
    boolean isExclusive = role.permits() == 1;
    timer.beginWait(() -> wakeUp(own));
    if (ahead.isEmpty()) {
      ahead = older; // never shortened, because a restore can bring keys back
    }
    awaited.clear();
    awaited.addAll(isExclusive ? List.of(newest) : older.stream().map(KeyValue::key).toList());
    watch(
        own,
        isExclusive ? KeyRange.key(newest) : role.rivals(),
        from,
        deleted -> awaited.remove(deleted) && awaited.size() < role.permits());
    watch(own, KeyRange.key(own.key()), from, deleted -> true);
  }

  /**
   * Watches {@code range}, and reads the queue again when a key is deleted for which {@code
   * isEnough} returns true.
   */
  private void watch(QueueKey own, KeyRange range, Revision from, Predicate<Bytes> isEnough) {
    watches.add(
        kv(),
        range,
        options -> options.startRevision(from).noPuts(),
        event -> event instanceof WatchEvent.Delete deleted && isEnough.test(deleted.key()),
        cause -> wakeUp(own));
  }

  /**
   * Stops watching and reads the queue again. This also runs when the allowed wait is over, because
   * a watch without events does not prove that others still hold the lock: a watch is just as
   * silent during an outage.
   */
  private void wakeUp(QueueKey own) {
    stopWaiting();
    timer.endWait(this::timeOut);
    check(own);
  }

  private void stopWaiting() {
    watches.close();
    if (mirror != null && key != null) {
      mirror.remove(key.key());
    }
  }

  private void fail(@Nullable Throwable failure) {
    outcome.completeExceptionally(failure);
  }

  /** Cleans up after the attempt has succeeded, failed or been cancelled. */
  private void ended() {
    timer.stop();
    stopWaiting();
    if (mirror != null) {
      mirror.leave();
    }
    if (!isHolding && key != null) {
      leave(key);
    } else {
      left.complete(null);
    }
  }

  /**
   * Removes the key after an unsuccessful attempt. If the put of the key is still in flight, this
   * first waits up to one call timeout for the response. Without a response, the put could be
   * applied at any later time, so the client would have to watch for the key until the session
   * ends.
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
