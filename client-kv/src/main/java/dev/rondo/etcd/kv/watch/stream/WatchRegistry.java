package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.kv.watch.WatchStatus;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The open watches of a connection, for listing them. Safe for use by multiple threads. */
public final class WatchRegistry {
  private final Set<ResumableWatch> watches = Collections.synchronizedSet(new LinkedHashSet<>());

  private WatchRegistry() {}

  /** Returns the registry of the connection. */
  public static WatchRegistry of(Calls calls) {
    return calls.shared(WatchRegistry.class, WatchRegistry::new);
  }

  void add(ResumableWatch watch) {
    watches.add(watch);
  }

  void remove(ResumableWatch watch) {
    watches.remove(watch);
  }

  /** Returns the status of each watch, the oldest first. */
  public List<WatchStatus> list() {
    return Stream.of(watches.toArray(ResumableWatch[]::new))
        .flatMap(watch -> watch.status().stream())
        .toList();
  }
}
