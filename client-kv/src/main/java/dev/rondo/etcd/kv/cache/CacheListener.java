package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.runtime.DefaultEndHandler;

/**
 * Receives the changes of a {@link KeyCache}. Register it with {@link KeyCache#onChange}:
 *
 * <pre>{@code
 * try (KeyCache flags = kv.cache(KeyRange.prefix("flags/"))) {
 *   flags.onChange(batch -> batch.forEachChange(change -> apply(change)));
 *   serve();
 * }
 * }</pre>
 *
 * <p>The listener's methods are called one at a time and in order, on the {@linkplain
 * dev.rondo.etcd.kv.KvClient#executor client's executor}. They may block and make calls to etcd,
 * which delays neither the cache nor other listeners.
 *
 * <p>If you apply all changes to the snapshot that {@link #onStart} receives, you get the current
 * contents of the cache. However, a listener can miss intermediate changes. If more than 10,000
 * changes or 16 MiB are queued for a listener, further changes are not queued. The listener instead
 * receives their net effect, as a {@linkplain CacheBatch#isDifference difference}. If you need
 * every single change, use a watch.
 */
@FunctionalInterface
public interface CacheListener {
  /**
   * Called before the first change, with the contents that the cache had when this listener was
   * added. If the cache was not loaded yet at that time, this method is called once it is.
   */
  default void onStart(CacheSnapshot start) {}

  /** Called when the cache has changed. */
  void onChange(CacheBatch batch);

  /**
   * Called when a cache that was opened with {@link CacheOptions#keepTrying()} fails to read or
   * watch its range. The cache retries by itself. If consecutive attempts fail with the same error
   * code, only the first failure is reported.
   */
  default void onFailure(EtcdException failure) {}

  /**
   * Called when the cache has ended, which means that it has permanently stopped for one of the
   * reasons in {@link CacheEnd}. This is the last call to the listener. It is not made if the
   * application calls {@link KeyCache#close}.
   *
   * <p>If none of a cache's listeners overrides this method, the client logs a warning with the
   * range and the reason, unless the reason is that the connection was closed.
   */
  default void onEnd(CacheEnd end) {
    DefaultEndHandler.run();
  }

  /**
   * Called when another method of this listener has thrown an exception. The client has already
   * logged the exception, and continues with the next batch.
   *
   * <p>To lose only the change that failed and not the rest of its batch, process the changes with
   * {@link CacheBatch#forEachChange} in {@link #onChange}. {@code forEachChange} catches and logs
   * each exception itself, so {@code onError} is not called for those exceptions.
   */
  default void onError(Throwable thrown) {}
}
