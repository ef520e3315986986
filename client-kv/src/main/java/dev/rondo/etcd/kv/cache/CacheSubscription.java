package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.Subscription;

/** The registration of a listener with a cache. Close it to remove the listener. */
public interface CacheSubscription extends Subscription {
  @Override
  void close();
}
