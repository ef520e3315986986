package dev.rondo.etcd.coordination.shared;

import dev.rondo.etcd.api.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locks, permits and leaderships that are held through one connection. The connection closes
 * this object before it closes the leases. Thread-safe.
 */
public final class HeldLocks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HeldLocks.class);

  /** Limits the length of the warning. */
  private static final int MAX_NAMES = 10;

  private record Entry(String kind, KeyRange keys, BooleanSupplier isHeld) {}

  private final Map<Object, Entry> locks = new ConcurrentHashMap<>();

  /** An index, because every acquisition that times out looks for the locks in its queue. */
  private final Map<KeyRange, Set<Object>> byQueue = new ConcurrentHashMap<>();

  /**
   * Adds a lock.
   *
   * @param kind such as "read lock"
   * @param keys the range of the lock's queue, including the namespace
   */
  public synchronized void add(Object lock, String kind, KeyRange keys, BooleanSupplier isHeld) {
    locks.put(lock, new Entry(kind, keys, isHeld));
    byQueue.computeIfAbsent(keys, absent -> ConcurrentHashMap.newKeySet()).add(lock);
  }

  public synchronized void remove(Object lock) {
    Entry removed = locks.remove(lock);
    if (removed != null) {
      byQueue.computeIfPresent(
          removed.keys(), (keys, queue) -> queue.remove(lock) && queue.isEmpty() ? null : queue);
    }
  }

  /** Returns the kind of lock that is held in the queue {@code keys}, if any. */
  public Optional<String> kindHeldAt(KeyRange keys) {
    return byQueue.getOrDefault(keys, Set.of()).stream()
        .map(locks::get)
        .filter(Objects::nonNull)
        .filter(lock -> lock.isHeld().getAsBoolean())
        .map(Entry::kind)
        .findAny();
  }

  /** Returns whether a lock of any kind except {@code ignored} is held. */
  public boolean isAnyHeldExcept(String ignored) {
    return held().anyMatch(lock -> !lock.kind().equals(ignored));
  }

  private Stream<Entry> held() {
    return locks.values().stream().filter(lock -> lock.isHeld().getAsBoolean());
  }

  /** Warns about the locks that are still held. */
  @Override
  public void close() {
    List<String> names =
        held()
            .map(lock -> "the " + lock.kind() + " at " + lock.keys())
            .distinct()
            .sorted()
            .toList();
    locks.keySet().forEach(this::remove);
    if (!names.isEmpty()) {
      int more = names.size() - MAX_NAMES;
      String listed = String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())));
      if (more > 0) {
        listed += " and " + more + " more";
      }
      log.warn(
          "the client was closed while it still held {}. Another process can take over when the"
              + " lease expires, even if this process is still working. Release locks and close"
              + " campaigns before you close the client",
          listed);
    }
  }
}
