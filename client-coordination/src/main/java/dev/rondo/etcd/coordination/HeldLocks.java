package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locks, permits and leaderships that are held through one connection. The connection closes
 * this object before it closes the leases. Thread-safe.
 */
final class HeldLocks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HeldLocks.class);

  /** Limits the length of the warning. */
  private static final int MAX_NAMES = 10;

  private final Set<HeldLock> locks = ConcurrentHashMap.newKeySet();

  void add(HeldLock lock) {
    locks.add(lock);
  }

  void remove(HeldLock lock) {
    locks.remove(lock);
  }

  /** Returns the kind of lock, such as "read lock", that is held in the queue {@code keys}. */
  Optional<String> kindHeldAt(KeyRange keys) {
    return locks.stream()
        .filter(lock -> lock.fullRange().equals(keys) && lock.isHeld())
        .map(lock -> lock.key().role().operation())
        .findAny();
  }

  /** Warns about the locks that are still held. */
  @Override
  public synchronized void close() {
    List<String> names =
        locks.stream()
            .filter(HeldLock::isHeld)
            .map(lock -> "the " + lock.key().role().operation() + " at " + lock.fullRange())
            .distinct()
            .sorted()
            .toList();
    locks.clear();
    if (!names.isEmpty()) {
      int more = names.size() - MAX_NAMES;
      log.warn(
          "the client was closed while it still held {}. Another process can take over when the"
              + " lease expires, even if this process is still working. Release locks and close"
              + " campaigns before you close the client",
          more > 0
              ? String.join(", ", names.subList(0, MAX_NAMES)) + " and " + more + " more"
              : String.join(", ", names));
    }
  }
}
