package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.EtcdException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that processes share: exclusive, for readers, or with several permits. Contenders get it
 * in the order in which they came. Safe for use by many threads.
 *
 * <pre>{@code
 * try (HeldLock held = coordination.lock("reports").acquire(Duration.ofSeconds(30))) {
 *   held.kv().put("last-report", "2026-12");
 * }
 * }</pre>
 *
 * <p>It is not reentrant: a thread that acquires it twice waits for itself. {@link FencedLock} is.
 */
public final class Lock {
  private final Recipes recipes;
  private final QueueRole role;

  Lock(Recipes recipes, QueueRole role) {
    this.recipes = recipes;
    this.role = role;
  }

  /**
   * Waits until the lock is free, and acquires it.
   *
   * @param timeout includes the calls to etcd, so zero is never enough; see {@link
   *     #tryAcquire(Duration)}
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if that takes longer than the
   *     timeout, {@code LEASE_NOT_FOUND} if the session ends meanwhile, or {@code CANCELLED} if the
   *     thread is interrupted. The attempt leaves nothing behind
   */
  public HeldLock acquire(Duration timeout) {
    return attempt(timeout).await().orElseThrow();
  }

  /**
   * Acquires the lock as {@link #acquire} does. Cancelling or completing the future ends the
   * attempt.
   */
  public CompletableFuture<HeldLock> acquireAsync(Duration timeout) {
    return attempt(timeout).future(Optional::orElseThrow, recipes.callbacks());
  }

  /**
   * Acquires the lock if it is free: {@link #tryAcquire(Duration)} with a wait of zero. Each try is
   * a write in etcd's log, even if it fails. So do not poll with it: give it a wait, or ask {@link
   * #holders} first.
   */
  public Optional<HeldLock> tryAcquire() {
    return tryAcquire(Duration.ZERO);
  }

  /**
   * Acquires the lock if it is free, or becomes free within {@code wait}. The calls to etcd have
   * the timeout of the call settings, so this takes at most that much longer than the wait.
   *
   * @param wait for others, from zero to 365 days; a free lock is acquired however short it is
   * @return empty only if etcd responds at the end of the wait that others hold the lock or are
   *     ahead in its queue
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if etcd does not respond in time,
   *     {@code LEASE_NOT_FOUND} if the session ends meanwhile, or {@code CANCELLED} if the thread
   *     is interrupted. The attempt leaves nothing behind
   */
  public Optional<HeldLock> tryAcquire(Duration wait) {
    return tryAttempt(wait).await();
  }

  /**
   * Acquires the lock as {@link #tryAcquire()} does. Cancelling or completing the future ends the
   * attempt.
   */
  public CompletableFuture<Optional<HeldLock>> tryAcquireAsync() {
    return tryAcquireAsync(Duration.ZERO);
  }

  /**
   * Acquires the lock as {@link #tryAcquire(Duration)} does. Cancelling or completing the future
   * ends the attempt.
   */
  public CompletableFuture<Optional<HeldLock>> tryAcquireAsync(Duration wait) {
    return tryAttempt(wait).future(held -> held, recipes.callbacks());
  }

  /**
   * Asks etcd who holds this lock now. Those who wait are left out. An exclusive lock and the read
   * lock of its name have the same holders: one writer, or readers. A holder that has crashed is
   * listed until its session expires.
   *
   * @return the oldest holder first; empty if the lock is free
   */
  public List<LockHolder> holders() {
    return role.holders(recipes.kv().get(role.keys()).kvs());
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
