package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.EtcdException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock. Depending on where you get it, it is an {@linkplain CoordinationClient#lock
 * exclusive lock}, a {@linkplain CoordinationClient#readLock read lock} or a {@linkplain
 * CoordinationClient#semaphore semaphore}. Each acquisition returns a {@link HeldLock}, which you
 * close to release the lock. Immutable and thread-safe.
 *
 * <pre>{@code
 * try (HeldLock held = coordination.lock("locks/reports").acquire(Duration.ofSeconds(30))) {
 *   held.kv().put("last-report", "2026-12");
 * }
 * }</pre>
 *
 * <p>The lock is fair: callers get it in the order in which they joined its queue in etcd. A holder
 * can lose the lock while it is still working; {@link HeldLock} explains how to protect your data.
 *
 * <p>The lock is not reentrant: a thread that acquires an exclusive lock twice waits for itself.
 * For a reentrant lock, use {@link FencedLock}.
 */
public final class Lock {
  private final Recipes recipes;
  private final QueueRole role;

  Lock(Recipes recipes, QueueRole role) {
    this.recipes = recipes;
    this.role = role;
  }

  /**
   * Blocks until the lock is free, and acquires it. Close the result to release the lock. If the
   * attempt fails, the client removes its key from the lock's queue.
   *
   * @param timeout how long to wait in total, at most 365 days. It includes the requests to etcd,
   *     so a timeout of zero always fails; use {@link #tryAcquire()} to take a lock only if it is
   *     free
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if the lock is not acquired within
   *     the timeout, {@code LEASE_NOT_FOUND} if the session ends during the attempt, or {@code
   *     CANCELLED} if the thread is interrupted
   */
  public HeldLock acquire(Duration timeout) {
    return attempt(timeout).await().orElseThrow();
  }

  /**
   * Acquires the lock like {@link #acquire}, but without blocking. If you cancel the future or
   * complete it yourself, the client stops the attempt, and releases the lock if it has just been
   * acquired. In Reactor or in a Kotlin coroutine, use {@link #withLockAsync} instead, because a
   * cancellation there can discard the held lock without closing it.
   */
  public CompletableFuture<HeldLock> acquireAsync(Duration timeout) {
    return attempt(timeout).future(Optional::orElseThrow, recipes.callbacks());
  }

  /**
   * Acquires the lock without blocking, calls {@code work}, and releases the lock when the stage
   * that {@code work} has returned completes.
   *
   * <p>If you cancel the returned future, or complete it yourself as {@code orTimeout} does, before
   * the work has started, the client stops the attempt and never calls {@code work}. Work that has
   * started is not cancelled, and keeps the lock until its stage completes. If that work fails, the
   * client logs the failure.
   *
   * <p>The stage must complete only when the work has stopped. Do not cancel it or call {@code
   * orTimeout} on it, because both complete a future while the code behind it continues. A stage
   * that never completes keeps the lock until the client is closed.
   *
   * @param wait how long to wait for the lock, including the requests to etcd, like the timeout of
   *     {@link #acquire}. It does not limit the work
   * @param work is called at most once, on the connection's executor
   * @return a future that completes after the release, with the result or the exception of the
   *     work. If the lock is not acquired, the future fails as described for {@link #acquire}. If
   *     the client notices a loss of the lock before the stage completes, the future fails with an
   *     {@link EtcdException} with code {@code GUARD_FAILED}, whose cause is any exception of the
   *     work
   */
  public <T extends @Nullable Object> CompletableFuture<T> withLockAsync(
      Duration wait, Function<? super HeldLock, ? extends CompletionStage<T>> work) {
    Objects.requireNonNull(wait, "wait");
    Objects.requireNonNull(work, "work");
    return new LockedWork<T>(attempt(wait), recipes.callbacks(), work).start();
  }

  /**
   * Acquires the lock only if it is free, like {@link #tryAcquire(Duration)} with a wait of zero.
   *
   * <p>Do not poll with this method, because every attempt is a write to etcd's Raft log, even if
   * it fails. To wait for the lock, call {@link #tryAcquire(Duration)}. To find out whether the
   * lock is free, call {@link #holders}.
   */
  public Optional<HeldLock> tryAcquire() {
    return tryAcquire(Duration.ZERO);
  }

  /**
   * Acquires the lock if it is free, or becomes free within {@code wait}. The wait does not include
   * the requests to etcd, which use the call timeout. This method can therefore take up to one call
   * timeout longer than {@code wait}. If the attempt fails, the client removes its key from the
   * lock's queue.
   *
   * @param wait how long to wait for other holders, from zero to 365 days. A free lock is acquired
   *     even with a wait of zero
   * @return the held lock; empty only if etcd confirms at the end of the wait that others hold the
   *     lock or are ahead in its queue
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if etcd does not respond in time,
   *     {@code LEASE_NOT_FOUND} if the session ends during the attempt, or {@code CANCELLED} if the
   *     thread is interrupted
   */
  public Optional<HeldLock> tryAcquire(Duration wait) {
    return tryAttempt(wait).await();
  }

  /**
   * Acquires the lock like {@link #tryAcquire()}, but without blocking. If you cancel the future or
   * complete it yourself, the client stops the attempt, and releases the lock if it has just been
   * acquired.
   */
  public CompletableFuture<Optional<HeldLock>> tryAcquireAsync() {
    return tryAcquireAsync(Duration.ZERO);
  }

  /**
   * Acquires the lock like {@link #tryAcquire(Duration)}, but without blocking. If you cancel the
   * future or complete it yourself, the client stops the attempt, and releases the lock if it has
   * just been acquired.
   */
  public CompletableFuture<Optional<HeldLock>> tryAcquireAsync(Duration wait) {
    return tryAttempt(wait).future(held -> held, recipes.callbacks());
  }

  /**
   * Asks etcd who currently holds this lock. Processes that are only waiting are not included. A
   * holder that has crashed is listed until its session's lease expires.
   *
   * <p>The exclusive lock and the read lock with the same name return the same list, which contains
   * either one writer or the current readers.
   *
   * @return the holders, oldest first; empty if the lock is free
   */
  public List<LockHolder> holders() {
    return role.holders(QueueReader.read(recipes, role, 1).keys());
  }

  String name() {
    return role.name();
  }

  Acquisition<HeldLock> attempt(Duration timeout) {
    return start(ContenderTimer.ofTimeout(recipes, timeout));
  }

  private Acquisition<HeldLock> tryAttempt(Duration wait) {
    return tryAttempt(wait, recipes.kv().settings().timeout());
  }

  Acquisition<HeldLock> tryAttempt(Duration wait, Duration timeout) {
    return start(ContenderTimer.ofWait(recipes, wait, timeout));
  }

  private Acquisition<HeldLock> start(ContenderTimer timer) {
    return Contender.start(recipes, role, timer, key -> new HeldLock(recipes, key));
  }

  @Override
  public String toString() {
    return "Lock[name=%s, kind=%s, permits=%s]"
        .formatted(role.name(), role.operation(), role.isReader() ? "any" : role.permits());
  }
}
