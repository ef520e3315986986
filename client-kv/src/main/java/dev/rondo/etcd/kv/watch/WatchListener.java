package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.balancer.internal.observed.DefaultEndHandler;

/**
 * Receives the events of a watch. Calls are made one at a time and in order, on the connection's
 * executor. The listener may block and make calls to etcd; this delays only its own watch.
 */
@FunctionalInterface
public interface WatchListener {
  /** Called with changes of whole revisions, or with a single notification. */
  void onBatch(WatchBatch batch);

  /**
   * Called when the watch has ended. No calls follow. Not called after {@link Watch#close}.
   *
   * <p>By default, as for a lambda, the client logs a warning with the range and the reason, unless
   * the connection was closed.
   */
  default void onEnd(WatchEnd end) {
    DefaultEndHandler.run();
  }

  /**
   * Called when this listener threw an exception. The exception was logged, and the watch continues
   * with the next batch. To go on with the next event, use {@link WatchBatch#forEachEvent}.
   */
  default void onError(Throwable thrown) {}
}
