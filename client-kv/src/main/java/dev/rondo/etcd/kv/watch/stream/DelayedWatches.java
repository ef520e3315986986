package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.StreamReopener;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Watches that are waiting to be assigned to a stream after a failure. They share one backoff, and
 * are all assigned when it ends. Accessed only by tasks of the {@link WatchManager}.
 */
final class DelayedWatches {
  private final StreamReopener reopener;
  private final Consumer<ResumableWatch> assign;
  private final Set<ResumableWatch> watches = new LinkedHashSet<>();

  DelayedWatches(StreamReopener reopener, Consumer<ResumableWatch> assign) {
    this.reopener = reopener;
    this.assign = assign;
  }

  /** Assigns a watch to a stream after the backoff. */
  void add(ResumableWatch watch) {
    watches.add(watch);
    reopener.afterBackoff(this::resume);
  }

  private void resume() {
    List<ResumableWatch> ready = List.copyOf(watches);
    watches.clear();
    ready.forEach(assign);
  }

  void remove(ResumableWatch watch) {
    watches.remove(watch);
    if (watches.isEmpty()) {
      reopener.cancel();
    }
  }
}
