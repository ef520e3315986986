package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * An exclusive, reentrant {@link java.util.concurrent.locks.Lock} that processes share. It belongs
 * to the thread that has locked it. Safe for use by many threads.
 *
 * <pre>{@code
 * FencedLock lock = coordination.reentrantLock("reports");
 * lock.lock();
 * try {
 *   lock.held().kv().put("last-report", "2026-12");
 * } finally {
 *   lock.unlock();
 * }
 * }</pre>
 *
 * <p>Unlike a local lock, it can be {@linkplain HeldLock lost}. Once this process knows that, the
 * owner gets an {@link EtcdException} with code {@code GUARD_FAILED} from each nested lock, from
 * {@link #held} and from each {@link #unlock}. After the last unlock it can be locked again.
 *
 * <p>Threads that share this object exclude each other even after a loss, with the memory effects
 * of a {@link ReentrantLock}. Only the first of them waits in etcd. The object is not garbage
 * collected while a live thread owns it, so it may be cached with weak references.
 */
public final class FencedLock implements java.util.concurrent.locks.Lock {
  /** Refers to the lock, so that the owning thread keeps it reachable. */
  private record Ownership(FencedLock lock, HeldLock held) {}

  private final String name;
  private final RetriedLock remote;
  private final Scheduler scheduler;
  private final ReentrantLock local = new ReentrantLock(true);

  @SuppressWarnings("ThreadLocalUsage") // removed by the last unlock
  private final ThreadLocal<Ownership> ownership = new ThreadLocal<>();

  FencedLock(Recipes recipes, Lock lock) {
    this.name = lock.name();
    this.remote = new RetriedLock(recipes, lock);
    this.scheduler = recipes.scheduler();
  }

  /**
   * Waits for the lock without a time limit, also while etcd is away. A thread that is interrupted
   * keeps its place in the queue and its interrupt status.
   *
   * @throws EtcdException if waiting does not help, as with {@code PERMISSION_DENIED} or {@code
   *     CLOSED}, or if etcd is away and the call setting {@code waitForReady} is off
   */
  @Override
  public void lock() {
    local.lock();
    enter(() -> remote.acquire(Acquisition::awaitUninterruptibly));
  }

  /** Does the same as {@link #lock}, but leaves the queue if the thread is interrupted. */
  @Override
  public void lockInterruptibly() throws InterruptedException {
    local.lockInterruptibly();
    enterInterruptibly(() -> remote.acquire(Acquisition::await));
  }

  /**
   * Acquires the lock if it is free. Waits for etcd's response, even if the thread is interrupted.
   *
   * @return false only if another thread or process holds the lock or has asked for it earlier
   * @throws EtcdException if etcd does not respond within the timeout of a call
   */
  @Override
  public boolean tryLock() {
    return local.tryLock()
        && enter(() -> remote.tryAcquire(Duration.ZERO, Acquisition::awaitUninterruptibly));
  }

  /**
   * Acquires the lock if it becomes free within this time. The calls to etcd may take longer; see
   * {@link Lock#tryAcquire(Duration)}.
   *
   * @return false only if another thread or process holds the lock or has asked for it earlier
   * @throws EtcdException if etcd does not respond within the timeout of a call
   */
  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    Objects.requireNonNull(unit, "unit");
    long start = scheduler.nanoTime();
    Duration wait = Duration.ofNanos(unit.toNanos(time));
    return local.tryLock(time, unit)
        && enterInterruptibly(
            () -> remote.tryAcquire(wait.minus(scheduler.since(start)), Acquisition::await));
  }

  private boolean enterInterruptibly(Supplier<Optional<HeldLock>> acquire)
      throws InterruptedException {
    try {
      return enter(acquire);
    } catch (EtcdException e) {
      if (e.getCause() instanceof InterruptedException interrupt && Thread.interrupted()) {
        throw interrupt;
      }
      throw e;
    }
  }

  /** Follows each acquisition of the local lock, and undoes it unless the one in etcd is held. */
  private boolean enter(Supplier<Optional<HeldLock>> acquire) {
    Optional<HeldLock> entered = Optional.empty();
    try {
      entered = local.getHoldCount() > 1 ? Optional.of(held()) : acquire.get();
      entered.ifPresent(held -> ownership.set(new Ownership(this, held)));
      return entered.isPresent();
    } finally {
      if (entered.isEmpty()) {
        local.unlock();
      }
    }
  }

  /**
   * Undoes one lock of this thread. The last unlock releases the lock in etcd, and waits as {@link
   * HeldLock#close} does.
   *
   * <p>In a {@code finally} block, the exception for a lost lock replaces that of the task. To get
   * both, write {@code try (AutoCloseable unlock = lock::unlock)}.
   *
   * @throws IllegalMonitorStateException if this thread has not locked it
   * @throws EtcdException with code {@code GUARD_FAILED} if the lock was lost; the unlock still
   *     counts
   */
  @Override
  public void unlock() {
    HeldLock held = owned();
    boolean wasHeld = held.isHeld();
    try {
      if (local.getHoldCount() == 1) {
        ownership.remove();
        held.close();
      }
    } finally {
      local.unlock();
    }
    if (!wasHeld) {
      throw HeldLock.noLongerHeld();
    }
  }

  /**
   * Returns this thread's acquisition, for its {@linkplain HeldLock#token fencing token} and its
   * {@linkplain HeldLock#kv guarded writes}. Nested locks share it. Do not close it.
   *
   * @throws IllegalMonitorStateException if this thread has not locked it
   * @throws EtcdException with code {@code GUARD_FAILED} if the lock was lost
   */
  public HeldLock held() {
    HeldLock held = owned();
    if (!held.isHeld()) {
      throw HeldLock.noLongerHeld();
    }
    return held;
  }

  /**
   * Returns whether this thread has locked more often than it has unlocked. That stays true after a
   * loss, because the thread still has to unlock.
   */
  public boolean isLockedByCurrentThread() {
    return local.isHeldByCurrentThread();
  }

  /** Throws an {@link UnsupportedOperationException}: a signal could not reach other processes. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "FencedLock does not support conditions, because a signal cannot reach other processes");
  }

  private HeldLock owned() {
    if (!isLockedByCurrentThread()) {
      throw new IllegalMonitorStateException("this thread has not locked the lock");
    }
    return Objects.requireNonNull(ownership.get()).held();
  }

  @Override
  public String toString() {
    return "FencedLock[name=" + name + "]";
  }
}
