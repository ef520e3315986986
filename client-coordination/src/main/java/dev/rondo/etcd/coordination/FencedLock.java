package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * An exclusive, reentrant distributed lock that implements {@link java.util.concurrent.locks.Lock}.
 * It is owned by the thread that locked it. Get an instance from {@link
 * CoordinationClient#reentrantLock}, and share that instance between your threads. Thread-safe.
 *
 * <pre>{@code
 * FencedLock lock = coordination.reentrantLock("locks/reports");
 * lock.lock();
 * try {
 *   lock.held().kv().put("last-report", "2026-12");
 * } finally {
 *   lock.unlock();
 * }
 * }</pre>
 *
 * <p>Unlike a local lock, this lock can be {@linkplain HeldLock lost} while a thread owns it. Once
 * the client has noticed the loss, nested attempts to lock, {@link #held} and {@link #unlock} all
 * throw an {@link EtcdException} with code {@code GUARD_FAILED} in the owning thread. After that
 * thread's last {@code unlock}, the lock can be locked again.
 *
 * <p>Threads that share this object exclude each other even after a loss, with the same memory
 * visibility guarantees as a {@link ReentrantLock}. Only one of them at a time waits in etcd's
 * queue; the others wait locally. The object is not garbage collected while a live thread owns it,
 * so you can cache it with weak references.
 */
public final class FencedLock implements java.util.concurrent.locks.Lock {
  /**
   * A thread's hold on the lock. It references the {@code FencedLock} so that the lock cannot be
   * garbage collected while a live thread owns it.
   */
  private record Ownership(FencedLock lock, HeldLock held) {}

  private final String name;
  private final RetriedLock remote;
  private final Scheduler scheduler;
  private final ReentrantLock local = new ReentrantLock(true);

  @SuppressWarnings("ThreadLocalUsage") // the last unlock() removes the value
  private final ThreadLocal<Ownership> ownership = new ThreadLocal<>();

  FencedLock(Recipes recipes, Lock lock) {
    this.name = lock.name();
    this.remote = new RetriedLock(recipes, lock);
    this.scheduler = recipes.scheduler();
  }

  /**
   * Acquires the lock, waiting without a time limit, even while etcd is unreachable. If the thread
   * is interrupted, it keeps its place in the queue, and its interrupt flag stays set.
   *
   * @throws EtcdException for errors that waiting cannot fix, such as {@code PERMISSION_DENIED} or
   *     {@code CLOSED}; also if etcd is unreachable and the call setting {@code waitForReady} is
   *     off
   */
  @Override
  public void lock() {
    local.lock();
    enter(() -> remote.acquire(Acquisition::awaitUninterruptibly));
  }

  /**
   * Acquires the lock like {@link #lock}, but leaves the queue and throws if the thread is
   * interrupted.
   */
  @Override
  public void lockInterruptibly() throws InterruptedException {
    local.lockInterruptibly();
    enterInterruptibly(() -> remote.acquire(Acquisition::await));
  }

  /**
   * Acquires the lock only if it is free. This method does not wait for other holders, but it does
   * wait for etcd's response, even if the thread is interrupted.
   *
   * @return false only if another thread or process holds the lock or is ahead in the queue
   * @throws EtcdException if etcd does not respond within the call timeout
   */
  @Override
  public boolean tryLock() {
    return local.tryLock()
        && enter(() -> remote.tryAcquire(Duration.ZERO, Acquisition::awaitUninterruptibly));
  }

  /**
   * Acquires the lock if it becomes free within the given time. That time limits only the wait for
   * other holders, so the requests to etcd can make this method take longer; see {@link
   * Lock#tryAcquire(Duration)}.
   *
   * @return false only if another thread or process holds the lock or is ahead in the queue
   * @throws EtcdException if etcd does not respond within the call timeout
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

  /**
   * Acquires the lock in etcd, or reuses this thread's acquisition for a nested call. The caller
   * has just taken the local lock, which this method releases again if it does not succeed.
   */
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
   * Decrements this thread's hold count. When the count reaches zero, this method releases the lock
   * in etcd, and waits for the confirmation in the same way as {@link HeldLock#close}.
   *
   * <p>If the lock was lost and this method throws in a {@code finally} block, its exception
   * replaces any exception from your own code. To keep both exceptions, use {@code try
   * (AutoCloseable unlock = lock::unlock)} instead.
   *
   * @throws IllegalMonitorStateException if this thread does not own the lock
   * @throws EtcdException with code {@code GUARD_FAILED} if the lock was lost; the hold count is
   *     still decremented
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
   * Returns this thread's current acquisition, which provides the {@linkplain HeldLock#token
   * fencing token} and a {@linkplain HeldLock#kv client for writes that require the lock}. Nested
   * locks share one acquisition. Do not close it; call {@link #unlock} instead.
   *
   * @throws IllegalMonitorStateException if this thread does not own the lock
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
   * Returns whether this thread has locked this object more often than it has unlocked it. The
   * result stays true after the lock is lost in etcd, because the thread still has to call {@link
   * #unlock}.
   */
  public boolean isLockedByCurrentThread() {
    return local.isHeldByCurrentThread();
  }

  /**
   * Always throws an {@link UnsupportedOperationException}, because a condition's signal could not
   * reach other processes.
   */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "FencedLock does not support conditions, because a signal cannot reach other processes");
  }

  private HeldLock owned() {
    if (!isLockedByCurrentThread()) {
      throw new IllegalMonitorStateException(
          "this thread has not locked the lock; call this method only between lock() and unlock(),"
              + " on the thread that called lock()");
    }
    return Objects.requireNonNull(ownership.get()).held();
  }

  @Override
  public String toString() {
    return "FencedLock[name=" + name + "]";
  }
}
