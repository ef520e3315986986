package dev.rondo.etcd.spring.integration;

import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.FencedLock;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.math.BigDecimal;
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
 * Spring Integration's locks, in etcd. A lock that nobody holds or refers to is garbage collected,
 * so there is nothing to expire. Safe for use by many threads.
 *
 * <p>{@code executeLocked} throws {@code GUARD_FAILED} if the lock was lost during the task. If the
 * task has failed too, its exception is thrown, with the loss as a suppressed one.
 */
@SuppressWarnings("try") // the tasks do not refer to their Unlock
public final class EtcdLockRegistry implements LockRegistry<FencedLock> {
  private final CoordinationClient coordination;
  private final String prefix;
  private final Map<String, LockReference> locks = new HashMap<>(); // guarded by itself
  private final ReferenceQueue<FencedLock> collected = new ReferenceQueue<>();

  /**
   * Creates a registry, without a call to etcd.
   *
   * @param coordination has the time to live and the call settings of the locks
   * @param prefix begins the name of each lock; unlike a namespace, it does not apply to guarded
   *     writes
   */
  public EtcdLockRegistry(CoordinationClient coordination, String prefix) {
    this.coordination = coordination;
    this.prefix = prefix;
  }

  /**
   * Returns the lock whose name is the prefix and the text of this key, without a call to etcd.
   *
   * @param lockKey text, a number, a {@link UUID} or an enum constant
   * @throws IllegalArgumentException for other keys, whose text may differ between processes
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
   * Spring's methods unlock in a {@code finally} block, where a lost lock would hide the task's
   * exception.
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
          "could not acquire the lock " + lockKey + " within " + format(wait));
    }
    return lock::unlock;
  }

  private static String format(Duration duration) {
    long millis = TimeUnit.MILLISECONDS.convert(duration);
    return millis > 0 && millis < 1000
        ? millis + " ms"
        : BigDecimal.valueOf(millis, 3).stripTrailingZeros().toPlainString() + " s";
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
