package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.kv.cache.CacheStatus;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The open caches of a connection, for listing them. Safe for use by multiple threads. */
public final class CacheRegistry {
  private final Set<WatchedKeyCache> caches = Collections.synchronizedSet(new LinkedHashSet<>());

  private CacheRegistry() {}

  /** Returns the registry of the connection. */
  public static CacheRegistry of(Calls calls) {
    return calls.shared(CacheRegistry.class, CacheRegistry::new);
  }

  void add(WatchedKeyCache cache) {
    caches.add(cache);
  }

  void remove(WatchedKeyCache cache) {
    caches.remove(cache);
  }

  /** Returns the status of each cache, the oldest first. */
  public List<CacheStatus> list() {
    return Stream.of(caches.toArray(WatchedKeyCache[]::new))
        .flatMap(cache -> cache.status().stream())
        .toList();
  }
}
