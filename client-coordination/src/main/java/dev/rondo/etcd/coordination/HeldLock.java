package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.kv.KvClient;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * An acquired distributed lock. Close it to release the lock. Thread-safe.
 *
 * <pre>{@code
 * try (HeldLock held = coordination.lock("locks/reports").acquire(Duration.ofSeconds(30));
 *     Subscription stop = held.onLoss(this::stopWorking)) {
 *   held.kv().put("last-report", "2026-12"); // rejected if the lock is lost
 * }
 * }</pre>
 *
 * <p>A lock can be <em>lost</em> while you are still working. That happens when somebody deletes
 * the lock's key, or when the lock's {@link Session} ends. If the session's lease cannot be
 * renewed, the client ends the session by its own clock, before etcd can give the lock to another
 * process. A lost lock stays lost.
 *
 * <p>A process that was frozen, for example by a long garbage collection, continues its work before
 * it notices the loss. For a moment, two processes can then both act as the holder, and no
 * distributed lock can prevent that. To protect your data, write to etcd through {@link #kv}, and
 * send the {@linkplain #token fencing token} with requests to other systems.
 */
public class HeldLock implements AutoCloseable {
  private final Recipes recipes;
  private final QueueKey key;
  private final KvClient guarded;
  private volatile boolean isClosed;
  private volatile boolean isLossHandled;
  private volatile boolean isKeyGone; // set when confirm() or a guarded write finds the key gone
  private volatile boolean isAbandoned;

  HeldLock(Recipes recipes, QueueKey key) {
    this.recipes = recipes;
    this.key = key;
    this.guarded = recipes.kv().guardedByLock(key.key(), key.created());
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
   * Returns whether the lock is still held, as far as this process knows. Check this before work
   * that only the holder may do. This method sends no request to etcd.
   *
   * <p>If the session's lease cannot be renewed, this method returns false before the lease can
   * expire, because the client uses its own clock. But if somebody deletes the lock's key, the
   * client finds out only afterwards, from a watch or from a rejected write through {@link #kv}.
   * Use {@link #confirm} to ask etcd.
   */
  public boolean isHeld() {
    return !isClosed && !isLost();
  }

  /**
   * Asks etcd whether the lock is still held. Unlike {@link #isHeld}, this method always returns
   * false if the lock's key was deleted before the call.
   *
   * @throws EtcdException if the key cannot be read
   */
  public boolean confirm() {
    if (isHeld() && !key.isIn(recipes.kv().get(KeyRange.key(key.key())))) {
      keyGone();
    }
    return isHeld();
  }

  /**
   * Returns whether the lock was lost, that is, whether it has ended for any reason other than
   * being closed.
   */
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
   * Gives up this lock on the client's own initiative. The application has not asked for that, so
   * it counts as a loss, and the loss listeners run.
   *
   * @return a future that completes when the key has been deleted, or when {@link #close} would
   *     stop waiting for the deletion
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

  /** Returns why the lock was lost, for messages. Only meaningful after a loss. */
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
   * Returns the fencing token: a number that is larger than the token of every earlier holder. Send
   * it with each request to another system, such as a database. That system can then shut out a
   * former holder by rejecting tokens that are smaller than the largest token it has seen. This
   * does not work for read locks and semaphores, which have several holders at a time.
   *
   * <p>The token is the create revision of the lock's key.
   */
  public long token() {
    return key.created().value();
  }

  /**
   * Returns a key-value client whose writes etcd applies only while this lock is held. Once the
   * lock is lost or released, the writes fail with {@code GUARD_FAILED}. See {@link
   * KvClient#guardedBy}.
   *
   * <p>A write that has failed with an unknown outcome may still be applied, but not after your
   * next write through this client, which first rewrites the lock's key to rule that out.
   *
   * @throws EtcdException with code {@code GUARD_FAILED} if {@link #isHeld} is already false when
   *     you call {@code kv()}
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
   * Calls {@code listener} once if this lock is lost, so that you can stop your work. A lock is
   * lost if it ends before you have closed it. For example, you lose the lock if you close its
   * session or the connection while you still hold it. If the lock is already lost, the listener is
   * called soon. It is not called after the lock has been closed. The listener runs on the
   * connection's executor.
   *
   * <p>The key of a lost lock may still be in etcd, for example if the client ended the session
   * because a renewal was overdue. Before the client removes that key, which lets the next holder
   * start, it waits up to two seconds for the listeners to finish. You cannot rely on having that
   * time, because the key can disappear earlier: the lease may expire, you may close the session,
   * or somebody else may delete the key.
   *
   * <p>If a listener calls {@code System.exit}, or closes the {@code Etcd} client or its
   * connection, the client stops waiting for that listener, and the next holder may start. So stop
   * your work before you make such a call.
   *
   * <p>Two more rules apply if this lock is a {@link Leadership} for which the client runs a {@link
   * Election.LeaderTask LeaderTask}:
   *
   * <ul>
   *   <li>The client closes the leadership when the task ends. Closing normally discards listeners
   *       that have not started yet. So if the leadership was lost, the client runs the listeners
   *       before it closes the leadership.
   *   <li>If the task calls {@code System.exit}, the JVM keeps running until its shutdown hooks
   *       have finished. If they take longer than about one TTL, or if the task's {@link Campaign}
   *       is closed, the client gives up the leadership. That counts as a loss.
   * </ul>
   *
   * <p>Under both rules, the client waits up to two seconds for the listeners. If the executor has
   * not started a listener after the first of those seconds, the client runs that listener on one
   * of its own threads.
   *
   * @return a subscription; close it to remove the listener
   */
  public Subscription onLoss(Runnable listener) {
    Objects.requireNonNull(listener, "listener");
    isLossHandled = true;
    return key.notifier().add(listener);
  }

  /**
   * Returns a future that completes in the task loop as soon as this lock is lost. Calling this
   * method counts as handling the loss, so the client does not warn about a missing listener.
   */
  CompletableFuture<Void> loss() {
    isLossHandled = true;
    return key.loss();
  }

  void assignToCurrentThread() {
    recipes.heldLocks().assignToCurrentThread(this);
  }

  QueueKey key() {
    return key;
  }

  Scheduler scheduler() {
    return recipes.scheduler();
  }

  /**
   * Releases the lock, and waits for etcd's confirmation for at most the call timeout. If the
   * release has not succeeded by then, it continues in the background. This method throws no
   * exception, and calling it again has no effect.
   *
   * <p>While no endpoint is reachable, this method waits for only two seconds. If you close other
   * locks of the same session during that outage, while the first release is still pending, those
   * calls return without waiting. Interrupts are handled as described in {@link
   * dev.rondo.etcd.lease.LeaseHandle#close()}.
   */
  @Override
  public void close() {
    scheduler().closeWait().await(release(startUnlock()), Contender.MAX_TIMEOUT);
  }

  /** Releases the lock like {@link #close}, but without blocking. The future never fails. */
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
    recipes.heldLocks().remove(this);
    key.notifier().close();
    return released.thenRun(() -> observed.end(null));
  }

  @Override
  public String toString() {
    return "%s[name=%s, token=%s, isHeld=%s]"
        .formatted(getClass().getSimpleName(), key.role().name(), token(), isHeld());
  }
}
