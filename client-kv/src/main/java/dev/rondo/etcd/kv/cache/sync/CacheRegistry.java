package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.StatusRegistry;
import dev.rondo.etcd.kv.cache.CacheStatus;

/** Tracks the open caches of a connection, so that their statuses can be listed. Thread-safe. */
public final class CacheRegistry extends StatusRegistry<WatchedKeyCache, CacheStatus> {

  private CacheRegistry() {
    super(WatchedKeyCache::status);
  }

  /** Returns the registry of the connection. */
  public static CacheRegistry of(Calls calls) {
    return calls.shared(CacheRegistry.class, CacheRegistry::new);
  }
}
