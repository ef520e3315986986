package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the instances of one service, and decides which of them the directory lists. This class
 * implements the grace period. Confined to the directory's task loop.
 *
 * <p>etcd does not say whether a key was deleted because its instance left, or because its lease
 * was lost while the instance kept running. Only a {@link Deregistration} announces a planned
 * leave. An instance that vanishes without that announcement stays listed in two cases only:
 *
 * <ul>
 *   <li>No registered instance is left, so listing the vanished instances takes no requests away
 *       from a registered instance.
 *   <li>One of the vanished instances has come back with its old lease ID, which shows that only
 *       the leases were lost.
 * </ul>
 */
final class ServiceInstances<T> {
  /**
   * Instances that vanish within this time count as having vanished together. The window is needed
   * because etcd revokes leases one at a time. It also limits the time between the announcement of
   * a leave and the key's deletion.
   */
  private static final Duration RECENT_WINDOW = Duration.ofSeconds(1);

  /**
   * Limits the grace period if only a single instance has vanished. That instance has most likely
   * stopped. If it is still running, this is enough time for it to register again.
   */
  private static final Duration SINGLE_GRACE = Duration.ofMillis(500);

  private record Instance<T>(T value, LeaseId lease) {}

  private record Vanished<T>(Instance<T> instance, long nanoTime) {}

  private final TaskLoop tasks;
  private final Duration grace;
  private final Runnable onGraceEnd;
  private final Map<String, Instance<T>> registered = new HashMap<>();
  private final Map<String, Vanished<T>> vanished = new HashMap<>(); // recently
  private final Map<String, Instance<T>> kept = new HashMap<>(); // listed until graceEnd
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
      kept.clear(); // end the grace period: a new instance may be replacing the vanished ones
    }
    vanished.remove(id);
    registered.put(id, new Instance<>(value, lease));
  }

  /**
   * Records that an instance's key was written again unchanged, which announces a planned leave. A
   * retried put looks the same, so the announcement counts only if the key is deleted within {@link
   * #RECENT_WINDOW}.
   */
  void announceLeave(String id) {
    announcedAt.put(id, tasks.scheduler().nanoTime());
  }

  private boolean isRecent(@Nullable Long nanoTime) {
    return nanoTime != null && tasks.scheduler().since(nanoTime).compareTo(RECENT_WINDOW) <= 0;
  }

  /** Handles the deletion of an instance's key. */
  void delete(String id) {
    Instance<T> gone = registered.remove(id);
    boolean hasLeft = isRecent(announcedAt.remove(id));
    if (gone != null && !hasLeft && !gone.lease().isNone()) {
      vanished.put(id, new Vanished<>(gone, tasks.scheduler().nanoTime()));
    }
  }

  /** Removes an instance whose value cannot be decoded, without a grace period. */
  void skip(String id) {
    registered.remove(id);
    vanished.remove(id);
    kept.remove(id);
  }

  /**
   * Finishes a batch of changes. Starts the grace period if instances have just vanished and no
   * registered instance is left.
   *
   * @param isAfterGap whether the directory missed changes before this batch, for example because
   *     etcd was restored from a backup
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
