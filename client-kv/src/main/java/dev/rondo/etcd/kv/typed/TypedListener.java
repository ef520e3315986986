package dev.rondo.etcd.kv.typed;

import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.runtime.DefaultEndHandler;
import dev.rondo.etcd.kv.cache.CacheEndedException;
import dev.rondo.etcd.kv.watch.WatchEndedException;

/**
 * Receives the decoded changes of a typed watch or a {@link TypedCache}.
 *
 * <p>The listener's methods are called one at a time and in order, on the connection's executor.
 * They may block and make calls to etcd. If the listener throws an exception, the client logs it
 * and continues with the next change.
 *
 * @param <T> the type of the values
 */
@FunctionalInterface
public interface TypedListener<T> {
  /** Called when a key was written or deleted. */
  void onChange(TypedChange<T> change);

  /**
   * Called instead of {@link #onChange} for a value that cannot be decoded. The client logs a
   * warning about the value in any case.
   */
  default void onUndecodable(DecodingException failure) {}

  /**
   * Called when the watch or cache has permanently stopped, although the application did not close
   * it. This is the last call to the listener.
   *
   * <p>If you do not override this method, for example because the listener is a lambda, the client
   * logs a warning with the prefix and the reason, unless the reason is that the connection was
   * closed.
   *
   * @param reason a {@link WatchEndedException} or a {@link CacheEndedException}
   */
  default void onEnd(EtcdException reason) {
    DefaultEndHandler.run();
  }
}
