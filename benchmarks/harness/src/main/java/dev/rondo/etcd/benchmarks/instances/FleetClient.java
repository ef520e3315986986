package dev.rondo.etcd.benchmarks.instances;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One client of a fleet, with its own connections and login. No method waits for etcd. */
public interface FleetClient {
  /**
   * Caches {@link FleetWorkload#CONFIG} and registers an instance, and keeps both up for good.
   *
   * @param markers receives each value that {@link FleetWorkload#MARKER} has in the cache
   */
  void start(String id, Consumer<String> markers);

  /** Starts a linearizable read. */
  CompletableFuture<?> read(String key);
}
