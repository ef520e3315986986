package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The instances of one service, and which of them are listed. Used by the tasks of a directory
 * only.
 *
 * <p>etcd does not say whether a key was deleted because its instance left, or because its lease
 * was lost, and only a {@link Deregistration} announces the former. So other vanished instances are
 * listed only if that takes no request from a registered instance, or if one of them has come back
 * under its old lease, which shows that the leases were lost.
 */
final class ServiceInstances<T> {
  /** Leases are revoked one by one. Those that go within this time count as lost at once. */
  private static final Duration AT_ONCE = Duration.ofSeconds(1);

  /**
   * A single instance has most likely ended. If it has not, this is enough for it to register
   * again.
   */
  private static final Duration SINGLE_GRACE = Duration.ofMillis(500);

  private record Instance<T>(T value, LeaseId lease) {}

  private record Vanished<T>(Instance<T> instance, long nanoTime) {}

  private final TaskLoop tasks;
  private final Duration grace;
  private final Runnable onGraceEnd;
  private final Map<String, Instance<T>> registered = new HashMap<>();
  private final Map<String, Vanished<T>> vanished = new HashMap<>(); // recently
  private final Map<String, Instance<T>> kept = new HashMap<>(); // until graceEnd
  private final Map<String, Long> announcedAt = new HashMap<>();
  private @Nullable Timer graceEnd;

  ServiceInstances(TaskLoop tasks, Duration grace, Runnable onGraceEnd) {
    this.tasks = tasks;
    this.grace = grace;
    this.onGraceEnd = onGraceEnd;
  }

  void put(String id, T value, LeaseId lease) {
    Instance<T> before = kept.containsKey(id) ? kept.remove(id) : registered.get(id);
    if (before == null || !before.lease().equals(lease)) {
      kept.clear(); // a new instance, which may well replace the vanished ones
    }
    vanished.remove(id);
    registered.put(id, new Instance<>(value, lease));
  }

  /**
   * The key of an instance was written again unchanged. A retry does that too, so it counts only if
   * the deletion follows at once.
   */
  void announceLeave(String id) {
    announcedAt.put(id, tasks.scheduler().nanoTime());
  }

  private boolean isRecent(@Nullable Long nanoTime) {
    return nanoTime != null && tasks.scheduler().since(nanoTime).compareTo(AT_ONCE) <= 0;
  }

  /** The key of an instance was deleted. */
  void delete(String id) {
    Instance<T> gone = registered.remove(id);
    boolean hasLeft = isRecent(announcedAt.remove(id));
    if (gone != null && !hasLeft && !gone.lease().isNone()) {
      vanished.put(id, new Vanished<>(gone, tasks.scheduler().nanoTime()));
    }
  }

  /** The key of an instance has a value that cannot be used. */
  void skip(String id) {
    registered.remove(id);
    vanished.remove(id);
    kept.remove(id);
  }

  /**
   * Ends a batch of changes, and starts the grace if they have left no instance.
   *
   * @param isAfterGap whether changes were missed before, as they are when etcd is restored
   */
  void endBatch(boolean isAfterGap) {
    vanished.values().removeIf(gone -> !isRecent(gone.nanoTime()));
    if (!registered.isEmpty() || vanished.isEmpty() || grace.isZero()) {
      return;
    }
    boolean isSingle = vanished.size() == 1 && !isAfterGap;
    kept.clear();
    vanished.forEach((id, gone) -> kept.put(id, gone.instance()));
    vanished.clear();
    Timer.stop(graceEnd);
    graceEnd = tasks.after(isSingle ? Durations.min(grace, SINGLE_GRACE) : grace, this::endGrace);
  }

  private void endGrace() {
    kept.clear();
    onGraceEnd.run();
  }

  Map<String, T> listed() {
    Map<String, T> values = new TreeMap<>();
    kept.forEach((id, instance) -> values.put(id, instance.value()));
    registered.forEach((id, instance) -> values.put(id, instance.value()));
    return Collections.unmodifiableMap(values);
  }
}
