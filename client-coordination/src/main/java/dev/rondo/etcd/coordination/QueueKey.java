package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.coordination.holder.LossNotifier;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.DeleteResult;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The key of a contender in the queue of a lock, until it is certainly gone. Its state is changed
 * in the recipes' tasks only.
 */
final class QueueKey {
  /** Most locks are released before this time, and then cost neither a watch nor a read. */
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

  /** An attempt to put the key may have been applied. */
  void mayExist() {
    this.mayExist = true;
  }

  /** An attempt to put the key was not answered, and may still be applied. */
  void mayAppearLater() {
    this.mayAppearLater = true;
  }

  /** Returns a future that completes when the key is lost, without a release by its holder. */
  CompletableFuture<Void> loss() {
    return notifier.loss();
  }

  LossNotifier notifier() {
    return notifier;
  }

  /** Returns whether the contender has left. The key may still have to be deleted. */
  boolean isRemoved() {
    return isRemoved;
  }

  boolean isIn(RangeResult found) {
    return found.kvs().stream().anyMatch(this::isIntact);
  }

  /** Other contenders do not wait for a key that was overwritten without its lease. */
  private boolean isIntact(KeyValue stored) {
    return stored.createRevision().equals(created) && stored.lease().equals(session.lease());
  }

  /**
   * Notifies the holder of a loss. Every end that the application has not asked for begins here.
   *
   * @return completes in the recipes' tasks when the key may be deleted, or its lease revoked
   */
  CompletableFuture<Void> lose() {
    stopWatching();
    return notifier.notifyLoss();
  }

  /**
   * Deletes the key, and tries again until that succeeds or the session ends.
   *
   * <p>An attempt to put the key that was not answered may still be applied, for example when a
   * frozen member continues. Everybody would wait for that key, so it is watched for until the
   * session ends.
   *
   * @param wait completes when the first attempt to delete the key has ended, or earlier during an
   *     outage
   */
  void remove(ObservedCall observed, CompletableFuture<Void> wait) {
    var unused =
        session
            .releaseWait()
            .start(delete(recipes.stepsOf(observed)))
            .handle((deleted, failure) -> wait.complete(null));
  }

  /**
   * Deletes the key as {@link #remove(ObservedCall, CompletableFuture)} does, with no caller who
   * waits. Others may wait for the key, so a caller's short timeout must not cut this off.
   */
  void remove() {
    remove(new CompletableFuture<>());
  }

  /** Does the same, and completes {@code attempted} when the first attempt has ended. */
  void remove(CompletableFuture<Void> attempted) {
    Duration timeout =
        Durations.max(recipes.kv().settings().timeout(), CallSettings.DEFAULT.timeout());
    var unused =
        delete(recipes.background().with(settings -> settings.timeout(timeout)))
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
    return client.delete(key).whenComplete((deleted, failure) -> removed(client, deleted, failure));
  }

  private void removed(
      AsyncKvClient client, @Nullable DeleteResult deleted, @Nullable Throwable failure) {
    if (!session.isAlive()) {
      return; // the key is deleted with the lease
    }
    if (created.equals(Revision.NONE)
        && failure instanceof EtcdException known
        && known.code() == Code.PERMISSION_DENIED) {
      session.remove(this, Revision.NONE); // who may not delete the key cannot have put it
    } else if (deleted == null) {
      later(this::remove);
    } else if (mayAppearLater) {
      Revision next = deleted.header().revision().next();
      watches.add(
          client,
          KeyRange.key(key),
          options -> options.startRevision(next).noDeletes(),
          WatchEvent.Put.class::isInstance,
          cause -> remove());
    } else {
      session.remove(this, deleted.header().revision());
    }
  }

  private void later(Runnable retry) {
    recipes.tasks().after(RETRY_DELAY, retry);
  }

  /**
   * Notices when somebody else deletes the key: by hand, by revoking its lease, or by restoring a
   * backup.
   */
  void watchForLoss() {
    watchAfter(WATCH_DELAY);
  }

  private void watchAfter(Duration delay) {
    watchTimer = recipes.tasks().after(delay, this::watch);
  }

  /** Reads the key once it is watched. Unlike its history, that also shows a restore. */
  private void watch() {
    watches.add(
        recipes.background(),
        KeyRange.key(key),
        options -> {},
        event -> !(event instanceof WatchEvent.Put put && isIntact(put.kv())),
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

  /** Somebody else has deleted or overwritten the key. */
  void lost() {
    if (!isRemoved && !loss().isDone()) {
      loseAndRemove();
    }
  }

  /** Notifies the holder of a loss, and then deletes the key with no caller who waits. */
  void loseAndRemove() {
    var attempted = new CompletableFuture<Void>();
    notifier.trackRelease(attempted);
    var unused = lose().thenRun(() -> remove(attempted));
  }

  /**
   * Notifies the holder of a loss, and then deletes the key.
   *
   * @param wait completes as in {@link #remove(ObservedCall, CompletableFuture)}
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
