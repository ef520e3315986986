package dev.rondo.etcd.kv.typed;

import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.observed.DefaultEndHandler;
import dev.rondo.etcd.kv.cache.CacheEndedException;
import dev.rondo.etcd.kv.watch.WatchEndedException;

/**
 * Receives the changes of a typed view, one at a time and in order, on the connection's executor.
 * It may block and make calls to etcd. If it throws an exception, that is logged, and it is called
 * with the next change.
 *
 * @param <T> the type of the values
 */
@FunctionalInterface
public interface TypedListener<T> {
  /** Called when a key was written or deleted. */
  void onChange(TypedChange<T> change);

  /** Called in place of {@link #onChange} for a value that cannot be decoded. It was logged. */
  default void onUndecodable(DecodingException failure) {}

  /**
   * Called when the watch or the cache has ended by itself. No calls follow.
   *
   * <p>By default, as for a lambda, the client logs a warning with the prefix and the reason,
   * unless the connection was closed.
   *
   * @param reason a {@link WatchEndedException} or a {@link CacheEndedException}
   */
  default void onEnd(EtcdException reason) {
    DefaultEndHandler.run();
  }
}
