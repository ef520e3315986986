package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.coordination.mirror.Handover;
import dev.rondo.etcd.coordination.shared.KeyIdentity;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.DeleteResult;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One contender's key in the queue of a lock or an election. This class detects the loss of the key
 * while the lock is held. After the contender has left, it deletes the key. Its state changes only
 * in the task loop ({@link Recipes#tasks}).
 */
final class QueueKey {
  /**
   * How long a holder waits before it starts to watch its own key. Most locks are released sooner,
   * and so need neither a watch nor a read.
   */
  private static final Duration WATCH_DELAY = Duration.ofMillis(50);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Recipes recipes;
  private final Session session;
  private final QueueRole role;
  private final long number;
  private final Bytes key;
  private final KeyWatches watches = new KeyWatches();
  private final LossNotifier notifier;
  private volatile Revision created = Revision.NONE;
  private @Nullable Timer watchTimer;
  private boolean mayExist;
  private boolean mayAppearLater;
  private boolean mayHandOver; // true from an exclusive acquisition until the first deletion
  private boolean isRemoved;

  QueueKey(Recipes recipes, Session session, QueueRole role) {
    this.recipes = recipes;
    this.session = session;
    this.role = role;
    this.notifier =
        new LossNotifier(
            recipes.tasks(), recipes.callbacks(), () -> role.operation() + " at " + role.keys());
    this.number = session.nextNumber();
    this.key = role.key(session.lease(), number, recipes.holderName());
    session.add(this);
  }

  Session session() {
    return session;
  }

  QueueRole role() {
    return role;
  }

  long number() {
    return number;
  }

  Bytes key() {
    return key;
  }

  /** Returns the create revision; {@link Revision#NONE} until the key is known to exist. */
  Revision created() {
    return created;
  }

  void created(Revision revision) {
    this.created = revision;
    mayExist();
  }

  /** Records that a put of the key may have been applied, so the key has to be deleted later. */
  void mayExist() {
    this.mayExist = true;
  }

  /** Records that a put of the key got no response, and may still be applied at any later time. */
  void mayAppearLater() {
    this.mayAppearLater = true;
  }

  boolean hasUnansweredPut() {
    return mayAppearLater;
  }

  /**
   * Returns a future that completes when the key is lost. It does not complete when the holder
   * releases the lock.
   */
  CompletableFuture<Void> loss() {
    return notifier.loss();
  }

  LossNotifier notifier() {
    return notifier;
  }

  /** Returns whether the removal of the key has started. The key may still exist in etcd. */
  boolean isRemoved() {
    return isRemoved;
  }

  boolean isIn(RangeResult found) {
    return found.kvs().stream().anyMatch(identity()::matches);
  }

  KeyIdentity identity() {
    return new KeyIdentity(created, session.lease());
  }

  /**
   * Notifies the holder that the lock is lost. Every end of a lock that the application did not ask
   * for goes through this method.
   *
   * @return a future that completes in the task loop once the holder has stopped or has run out of
   *     time. Only then may the client delete the key or revoke its lease
   */
  CompletableFuture<Void> lose() {
    stopWatching();
    return notifier.notifyLoss();
  }

  /**
   * Deletes the key, and retries until the deletion succeeds or the session ends.
   *
   * <p>A put of the key that got no response may still be applied after the deletion, for example
   * when a frozen member resumes. All other contenders would wait for that key. So after such a
   * put, the session keeps looking for the key, and deletes it again if it appears.
   *
   * @param wait completed when the first deletion attempt has finished, or earlier during an outage
   */
  void remove(ObservedCall observed, CompletableFuture<Void> wait) {
    var unused =
        session
            .releaseWait()
            .start(delete(recipes.stepsOf(observed)))
            .handle((deleted, failure) -> wait.complete(null));
  }

  /**
   * Deletes the key like {@link #remove(ObservedCall, CompletableFuture)}, but in the background,
   * with no caller waiting. The request gets at least the default call timeout, even if the
   * caller's timeout is shorter, because other contenders may be waiting for the key to go.
   */
  void remove() {
    remove(new CompletableFuture<>());
  }

  /**
   * Deletes the key like {@link #remove()}, and completes {@code attempted} when the first attempt
   * has finished.
   */
  void remove(CompletableFuture<Void> attempted) {
    var unused =
        delete(recipes.backgroundWithLongTimeout())
            .handle((deleted, failure) -> attempted.complete(null));
  }

  private CompletableFuture<?> delete(AsyncKvClient kv) {
    isRemoved = true;
    stopWatching();
    if (!mayExist && !mayAppearLater) {
      session.remove(this, Revision.NONE);
      return CompletableFuture.completedFuture(null);
    }
    AsyncKvClient client = kv.with(settings -> settings.idempotent(true));
    Optional<Handover> handover =
        mayHandOver
            ? recipes.mirrors().startHandover(recipes.prefix(), role.keys(), key)
            : Optional.empty();
    mayHandOver = false;
    return handover.isPresent() ? handOver(client, handover.get()) : deleteAlone(client);
  }

  private CompletableFuture<DeleteResult> deleteAlone(AsyncKvClient client) {
    return client
        .delete(key)
        .whenComplete(
            (deleted, failure) -> removed(deleted == null ? null : deleted.header(), failure));
  }

  private CompletableFuture<?> handOver(AsyncKvClient client, Handover handover) {
    CompletableFuture<Boolean> isRejected =
        client
            .txn(handover.txn())
            .handle(
                (result, failure) -> {
                  handover.onEnd().accept(result);
                  if (failure instanceof EtcdException known
                      && known.code().category() != Code.Category.RETRY_LATER) {
                    return true; // for example, a full store may allow only plain deletions
                  }
                  removed(result == null ? null : result.header(), failure);
                  return false;
                });
    return isRejected.thenCompose(
        rejected -> rejected ? deleteAlone(client) : CompletableFuture.completedFuture(null));
  }

  private void removed(@Nullable ResponseHeader deleted, @Nullable Throwable failure) {
    if (!session.isAlive()) {
      return; // the key is deleted with the lease
    }
    if (created.equals(Revision.NONE)
        && failure instanceof EtcdException known
        && known.code() == Code.PERMISSION_DENIED) {
      mayAppearLater = false; // no write permission, so the put is rejected too
      session.remove(this, Revision.NONE);
    } else if (deleted == null) {
      later(this::remove);
    } else {
      session.remove(this, deleted.revision());
    }
  }

  private void later(Runnable retry) {
    recipes.tasks().after(RETRY_DELAY, retry);
  }

  /**
   * Called once the contender holds the lock. Starts watching the key after a short delay, to
   * detect that somebody else has removed it: by deleting it, by revoking its lease, or by
   * restoring a backup.
   */
  void startHolding() {
    mayHandOver = role.isExclusive();
    watchAfter(WATCH_DELAY);
  }

  private void watchAfter(Duration delay) {
    watchTimer = recipes.tasks().after(delay, this::watch);
  }

  /**
   * Watches the key, and reads it once the watch has been created. The read finds a loss that
   * happened before the watch started. Unlike replaying the key's history, it also detects that a
   * restore has removed the key.
   */
  private void watch() {
    watches.add(
        recipes.background(),
        KeyRange.key(key),
        options -> {},
        event -> !(event instanceof WatchEvent.Put put && identity().matches(put.kv())),
        this::watchEnded);
    watches.whenCreated(this::check);
  }

  private void watchEnded(@Nullable WatchEvent cause) {
    if (cause instanceof WatchEvent.Change) {
      lost();
    } else if (cause instanceof WatchEvent.Reconnected) {
      watch();
    } else {
      check();
      watchAfter(RETRY_DELAY);
    }
  }

  private void stopWatching() {
    Timer.stop(watchTimer);
    watches.close();
  }

  /** Reads a holder's key that seems to be gone, although its watch has reported nothing. */
  void checkIfHolding() {
    if (watchTimer != null && !isRemoved) {
      check();
    }
  }

  private void check() {
    var unused =
        recipes
            .background()
            .get(KeyRange.key(key))
            .whenComplete((found, failure) -> checked(found));
  }

  private void checked(@Nullable RangeResult found) {
    if (isRemoved || loss().isDone()) {
      return;
    }
    if (found == null) {
      later(this::check);
    } else if (!isIn(found)) {
      lost();
    }
  }

  /** Handles the discovery that somebody else has deleted or overwritten the key. */
  void lost() {
    if (!isRemoved && !loss().isDone()) {
      loseAndRemove();
    }
  }

  /**
   * Notifies the holder of a loss, and deletes the key in the background once the holder has
   * stopped.
   */
  void loseAndRemove() {
    var attempted = new CompletableFuture<Void>();
    notifier.trackRelease(attempted);
    var unused = lose().thenRun(() -> remove(attempted));
  }

  /**
   * Notifies the holder of a loss, and deletes the key once the holder has stopped.
   *
   * @param wait completed as described in {@link #remove(ObservedCall, CompletableFuture)}
   */
  void abandon(CompletableFuture<Void> wait) {
    if (isRemoved || loss().isDone()) {
      wait.complete(null);
    } else {
      notifier.trackRelease(wait);
      var unused = lose().thenRun(() -> remove(ObservedCall.NONE, wait));
    }
  }
}
