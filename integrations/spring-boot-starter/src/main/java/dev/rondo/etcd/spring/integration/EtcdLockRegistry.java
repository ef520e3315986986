package dev.rondo.etcd.spring.integration;

import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.FencedLock;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Spring Integration's locks, in etcd. A lock that nobody holds or refers to is garbage collected,
 * so there is nothing to expire. Safe for use by many threads.
 */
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

  private static String name(Object key) {
    if (key instanceof Enum<?> constant) {
      return constant.name();
    }
    if (key instanceof CharSequence || key instanceof Number || key instanceof UUID) {
      return key.toString();
    }
    throw new IllegalArgumentException(
        "lockKey must be text, a number, a UUID or an enum constant, was a "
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
