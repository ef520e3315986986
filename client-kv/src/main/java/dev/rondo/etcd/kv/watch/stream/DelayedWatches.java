package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Watches that wait for a stream after a failure. The delay grows while failures follow each other.
 * Accessed only by tasks of the {@link WatchManager}.
 */
final class DelayedWatches {
  /** The delay is the shortest again after this time without failures. */
  private static final Duration BACKOFF_RESET_DELAY = Duration.ofSeconds(10);

  private final WatchManager manager;
  private final Set<ResumableWatch> watches = new LinkedHashSet<>();
  private final Backoff backoff;
  private long lastFailureNanos;
  private @Nullable Timer timer; // null if no watch is waiting

  DelayedWatches(WatchManager manager) {
    this.manager = manager;
    this.backoff = manager.newBackoff();
    this.lastFailureNanos = manager.now();
  }

  /** Assigns a watch to a stream after the delay. */
  void add(ResumableWatch watch) {
    watches.add(watch);
    if (timer == null) {
      timer = manager.tasks().after(nextDelay(), this::resume);
    }
  }

  private Duration nextDelay() {
    long now = manager.now();
    if (now - lastFailureNanos > BACKOFF_RESET_DELAY.toNanos()) {
      backoff.reset();
    }
    lastFailureNanos = now;
    return backoff.next();
  }

  private void resume() {
    timer = null;
    List<ResumableWatch> ready = List.copyOf(watches);
    watches.clear();
    ready.forEach(manager::assign);
  }

  void remove(ResumableWatch watch) {
    watches.remove(watch);
    if (watches.isEmpty()) {
      Timer.stop(timer);
      timer = null;
    }
  }
}
