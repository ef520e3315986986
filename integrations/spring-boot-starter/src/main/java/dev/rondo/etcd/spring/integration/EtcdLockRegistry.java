package dev.rondo.etcd.spring.integration;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.FencedLock;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;

/**
 * A Spring Integration {@link LockRegistry} whose locks are reentrant distributed locks in etcd.
 * The starter declares a bean of this type unless the application has another registry.
 * Thread-safe.
 *
 * <pre>{@code
 * FencedLock lock = locks.obtain("order/" + order);
 * lock.lock();
 * try {
 *   lock.held().kv().put("shipped/" + order, "yes"); // rejected if the lock is lost
 * } finally {
 *   lock.unlock();
 * }
 * }</pre>
 *
 * <p>The client renews held locks automatically, and a lock object that nobody holds or refers to
 * is garbage collected. The registry therefore has no methods to renew or expire locks.
 *
 * <p>If the lock is lost while a task is running, {@code executeLocked} throws an {@code
 * EtcdException} with the code {@code GUARD_FAILED}. If the task has also failed, it throws the
 * task's exception instead, and attaches the lock loss as a suppressed exception.
 */
@SuppressWarnings("try") // the try blocks do not use their Unlock variable
public final class EtcdLockRegistry implements LockRegistry<FencedLock> {
  private final CoordinationClient coordination;
  private final String prefix;
  private final Map<String, LockReference> locks = new HashMap<>(); // guarded by itself
  private final ReferenceQueue<FencedLock> collected = new ReferenceQueue<>();

  /**
   * Creates a registry, without calling etcd.
   *
   * @param coordination supplies the TTL (time to live) and the call settings for the locks
   * @param prefix is prepended to the name of each lock. Unlike a namespace, it is not prepended to
   *     the keys that you write through a held lock's {@code kv()}.
   */
  public EtcdLockRegistry(CoordinationClient coordination, String prefix) {
    this.coordination = coordination;
    this.prefix = prefix;
  }

  /**
   * Returns the lock for a key, without acquiring it or calling etcd. The lock's name is the
   * registry's prefix followed by the key as a string.
   *
   * @param lockKey a {@link CharSequence}, a {@link Number}, a {@link UUID} or an enum constant
   * @throws IllegalArgumentException if the key has another type, because its string form may
   *     differ between processes
   */
  @Override
  public FencedLock obtain(Object lockKey) {
    String name = name(Objects.requireNonNull(lockKey, "lockKey"));
    synchronized (locks) {
      while (collected.poll() instanceof LockReference stale) {
        locks.remove(stale.name, stale);
      }
      LockReference known = locks.get(name);
      FencedLock lock = known == null ? null : known.get();
      if (lock == null) {
        lock = coordination.reentrantLock(prefix + name);
        locks.put(name, new LockReference(name, lock, collected));
      }
      return lock;
    }
  }

  @Override
  public <E extends Throwable> void executeLocked(Object lockKey, CheckedRunnable<E> task)
      throws E, InterruptedException {
    try (Unlock unused = lock(lockKey)) {
      task.run();
    }
  }

  @Override
  public <T extends @Nullable Object, E extends Throwable> T executeLocked(
      Object lockKey, CheckedCallable<T, E> task) throws E, InterruptedException {
    try (Unlock unused = lock(lockKey)) {
      return task.call();
    }
  }

  @Override
  public <E extends Throwable> void executeLocked(
      Object lockKey, Duration wait, CheckedRunnable<E> task)
      throws E, InterruptedException, TimeoutException {
    try (Unlock unused = lock(lockKey, wait)) {
      task.run();
    }
  }

  @Override
  public <T extends @Nullable Object, E extends Throwable> T executeLocked(
      Object lockKey, Duration wait, CheckedCallable<T, E> task)
      throws E, InterruptedException, TimeoutException {
    try (Unlock unused = lock(lockKey, wait)) {
      return task.call();
    }
  }

  /**
   * Releases a lock in a try-with-resources statement. Spring's default {@code executeLocked}
   * methods unlock in a {@code finally} block, where the exception for a lost lock would replace
   * the task's exception.
   */
  private interface Unlock extends AutoCloseable {
    @Override
    void close();
  }

  private Unlock lock(Object lockKey) throws InterruptedException {
    FencedLock lock = obtain(lockKey);
    lock.lockInterruptibly();
    return lock::unlock;
  }

  private Unlock lock(Object lockKey, Duration wait) throws InterruptedException, TimeoutException {
    FencedLock lock = obtain(lockKey);
    if (!lock.tryLock(TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS)) {
      throw new TimeoutException(
          "could not acquire the lock "
              + lockKey
              + " within "
              + DurationText.of(wait)
              + ", because another thread or process holds it or is ahead in the queue");
    }
    return lock::unlock;
  }

  private static String name(Object key) {
    if (key instanceof Enum<?> constant) {
      return constant.name();
    }
    if (key instanceof CharSequence || key instanceof Number || key instanceof UUID) {
      return key.toString();
    }
    throw new IllegalArgumentException(
        "lockKey must be text, a number, a UUID or an enum constant, but was a "
            + key.getClass().getName());
  }

  private static final class LockReference extends WeakReference<FencedLock> {
    final String name;

    LockReference(String name, FencedLock lock, ReferenceQueue<FencedLock> collected) {
      super(lock, collected);
      this.name = name;
    }
  }

  @Override
  public String toString() {
    return "EtcdLockRegistry[prefix=" + prefix + "]";
  }
}
