package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that is held until it is closed or lost. It is lost when its {@link Session} ends, by the
 * clock of this process, before etcd can let anybody else in, and when somebody deletes its key.
 * Once lost, it stays lost. Safe for use by many threads.
 *
 * <p>No lock can stop a process that was frozen and does not know it yet. Two holders are possible
 * for a moment, if one of them does not look at the lock. So write to etcd through {@link #kv}, and
 * pass the {@link #token} to other systems.
 */
public class HeldLock implements AutoCloseable {
  private final Recipes recipes;
  private final QueueKey key;
  private final KvClient guarded;
  private volatile boolean isClosed;
  private volatile boolean isLossHandled;
  private volatile boolean isKeyGone; // as a call of the holder has shown
  private volatile boolean isAbandoned;

  HeldLock(Recipes recipes, QueueKey key) {
    this.recipes = recipes;
    this.key = key;
    this.guarded =
        recipes.kv().guardedBy(Compare.createRevision(key.key()).isEqualTo(key.created()));
    var unused = key.loss().thenRun(this::reportIfUnhandled);
  }

  private void reportIfUnhandled() {
    if (isClosed || isLossHandled || key.session().wasClosed()) {
      return;
    }
    boolean isAlive = key.session().isAlive();
    String warning =
        "the %s at %s is lost, and others may hold it now: %s"
                .formatted(key.role().operation(), key.role().keys(), lossReason())
            + ". Register an onLoss listener that stops the work, and write through the lock's kv()";
    recipes.reportUnhandledEnd("lock", isAlive ? Code.GUARD_FAILED : Code.LEASE_NOT_FOUND, warning);
  }

  /**
   * Returns whether the lock is still held. Check this before work that only the holder may do.
   *
   * <p>This makes no call. The end of the session is known in time, by the clock of this process.
   * That somebody has deleted the key of the lock is known only afterwards, from a watch or from a
   * refused write of {@link #kv}; see {@link #confirm}.
   */
  public boolean isHeld() {
    return !isClosed && !isLost();
  }

  /**
   * Asks the cluster whether the lock is still held. Unlike {@link #isHeld}, this is false whenever
   * the key of the lock was deleted before the call.
   *
   * @throws EtcdException if the key cannot be read
   */
  public boolean confirm() {
    if (isHeld() && !key.isIn(recipes.kv().get(KeyRange.key(key.key())))) {
      keyGone();
    }
    return isHeld();
  }

  /** Returns whether the lock has ended in another way than by being closed. */
  boolean isLost() {
    if (!isKeyGone && guarded.hasGuardFailed()) {
      keyGone();
    }
    return isKeyGone
        || isAbandoned
        || key.loss().isDone()
        || (!isClosed && !key.session().isAlive());
  }

  /**
   * Gives up this lock although the application has not asked for that, which makes it a loss.
   *
   * @return completes when the key is deleted, or when {@link #close} would stop waiting for that
   */
  CompletableFuture<Void> abandon() {
    if (!isHeld()) {
      return CompletableFuture.completedFuture(null);
    }
    isAbandoned = true;
    CompletableFuture<Void> released = scheduler().closeWait().track(new CompletableFuture<>());
    recipes.tasks().execute(() -> key.abandon(released));
    return released;
  }

  /** Returns why this lock is lost, given that it is. */
  String lossReason() {
    return key.session()
        .endReason()
        .map(reason -> "its session has ended, because " + reason)
        .orElse(
            isAbandoned
                ? "the client resigned, because it could not confirm the leadership with etcd or"
                    + " because the leader's task called System.exit"
                : "its key was deleted, or its lease revoked");
  }

  private void keyGone() {
    if (!isClosed) {
      isKeyGone = true;
      recipes.tasks().execute(key::lost);
    }
  }

  /**
   * Returns a number that is larger than those of all earlier holders. A resource outside of etcd
   * can refuse requests with a smaller one than it has seen. Readers and holders of a semaphore
   * overlap, so their numbers cannot be used like this.
   *
   * <p>It is the create revision of the lock's key.
   */
  public long token() {
    return key.created().value();
  }

  /**
   * Returns a client whose writes are applied only while this lock is held; see {@link
   * KvClient#guardedBy}. Otherwise they fail with {@code GUARD_FAILED}.
   *
   * <p>A write whose call ended with an unknown outcome may still be applied later while this lock
   * is held, even after later writes of the same holder.
   *
   * @throws EtcdException with code {@code GUARD_FAILED} if the lock is no longer held
   */
  public KvClient kv() {
    if (!isHeld()) {
      throw noLongerHeld();
    }
    return guarded;
  }

  static EtcdException noLongerHeld() {
    return EtcdException.of(
        Code.GUARD_FAILED,
        WriteOutcome.NOT_APPLIED,
        "lock",
        "no longer held, because it was lost or released. Stop the work that the lock protects",
        null);
  }

  /**
   * Calls {@code listener} once, when this lock is lost, or soon if it is already, but not after it
   * was closed. Every end that the application has not asked for is a loss. The listener runs on
   * the connection's executor.
   *
   * <p>The client waits up to two seconds for the listeners before it deletes the lock key or
   * revokes the lease. It cannot delay an expiry, or a deletion by somebody else. A listener counts
   * as finished once it closes the client or calls {@code System.exit}, so stop your work first.
   *
   * <p>If the client runs a {@linkplain Election.LeaderTask leader's task}, it also calls the
   * listeners when the task has ended first, or has called {@code System.exit}. A listener that the
   * executor has not started one second after that runs on a thread of the client.
   */
  public Subscription onLoss(Runnable listener) {
    Objects.requireNonNull(listener, "listener");
    isLossHandled = true;
    return key.notifier().add(listener);
  }

  /** Returns a future that completes at once when this lock is lost, in the recipes' tasks. */
  CompletableFuture<Void> loss() {
    isLossHandled = true;
    return key.loss();
  }

  QueueKey key() {
    return key;
  }

  Scheduler scheduler() {
    return recipes.scheduler();
  }

  /**
   * Releases the lock. Waits until etcd has confirmed that, but no longer than a call of the client
   * may take, and continues in the background if necessary. While no endpoint can be reached, it
   * waits two seconds, once for all locks of a session. It treats interrupts as {@link
   * dev.rondo.etcd.lease.LeaseHandle#close()} does. Throws nothing, and closing again has no
   * effect.
   */
  @Override
  public void close() {
    scheduler().closeWait().await(release(startUnlock()), Contender.LONGEST);
  }

  /** Releases the lock as {@link #close} does, without blocking. The future never fails. */
  public CompletableFuture<Void> closeAsync() {
    ObservedCall observed = startUnlock();
    return release(observed).thenRunAsync(() -> {}, observed.inContext(recipes.callbacks()));
  }

  private ObservedCall startUnlock() {
    return isHeld() ? recipes.startObserved("unlock") : ObservedCall.NONE;
  }

  private CompletableFuture<Void> release(ObservedCall observed) {
    CompletableFuture<Void> released = scheduler().closeWait().track(new CompletableFuture<>());
    if (isHeld()) {
      recipes.tasks().execute(() -> key.remove(observed, released));
    } else {
      released.complete(null);
    }
    isClosed = true;
    key.notifier().close();
    return released.thenRun(() -> observed.end(null));
  }

  @Override
  public String toString() {
    return "%s[name=%s, token=%s, isHeld=%s]"
        .formatted(getClass().getSimpleName(), key.role().name(), token(), isHeld());
  }

  /**
   * Adds a listener that cannot be removed.
   *
   * @deprecated use {@link #onLoss}, which does the same and returns a subscription
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be another dependency
  public void onLost(Runnable listener) {
    onLoss(listener);
  }
}
