package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.observed.DefaultEndHandler;

/**
 * Receives the changes of a cache. Calls are made one at a time and in order, on the connection's
 * executor. The listener may block and make calls to etcd; this delays neither the cache nor other
 * listeners.
 *
 * <p>Applying all changes to the first snapshot gives the current contents of the cache.
 * Intermediate changes may be left out; use a watch to receive every single event. If more than
 * 10,000 changes or 16 MiB are waiting for a listener, it receives a {@linkplain
 * CacheBatch#isDifference difference} in place of the changes that follow.
 */
@FunctionalInterface
public interface CacheListener {
  /** Called first, with the contents of the cache at the time when this listener was added. */
  default void onStart(CacheSnapshot start) {}

  /** Called when the cache has changed. */
  void onChange(CacheBatch batch);

  /**
   * Called when a cache that {@linkplain CacheOptions#keepTrying() keeps trying} could not read or
   * watch its range, unless the attempt before failed with the same code.
   */
  default void onFailure(EtcdException failure) {}

  /**
   * Called when the cache has ended. No calls follow. Not called after {@link KeyCache#close}.
   *
   * <p>If no listener of a cache overrides this method, the client logs a warning with the range
   * and the reason, unless the connection was closed.
   */
  default void onEnd(CacheEnd end) {
    DefaultEndHandler.run();
  }

  /**
   * Called when this listener threw an exception. The exception was logged, and the listener is
   * called with the next batch. To go on with the next change, use {@link
   * CacheBatch#forEachChange}.
   */
  default void onError(Throwable thrown) {}
}
