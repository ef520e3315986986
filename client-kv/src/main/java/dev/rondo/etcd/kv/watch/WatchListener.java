package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.balancer.internal.runtime.DefaultEndHandler;

/**
 * A callback that receives the events of a watch. A lambda is enough to receive the events. To be
 * notified when the watch ends, also override {@link #onEnd}:
 *
 * <pre>{@code
 * WatchListener listener = new WatchListener() {
 *   public void onBatch(WatchBatch batch) {
 *     batch.forEachEvent(event -> System.out.println(event.revision()));
 *   }
 *
 *   public void onEnd(WatchEnd end) {
 *     System.out.println("no more changes will arrive: " + end);
 *   }
 * };
 * try (Watch watch = kv.watch(KeyRange.prefix("orders/"), listener)) {
 *   serve();
 * }
 * }</pre>
 *
 * <p>A watch calls its listener on the {@linkplain dev.rondo.etcd.kv.KvClient#executor client's
 * executor}, one call at a time and in order, so a listener that serves only one watch does not
 * have to be thread-safe. The listener may block, and it may make calls to etcd. A slow listener
 * delays only its own watch.
 */
@FunctionalInterface
public interface WatchListener {
  /**
   * Called for each batch of events. A batch contains either all changes of one or more revisions,
   * or a single notification.
   */
  void onBatch(WatchBatch batch);

  /**
   * Called when the watch has ended by itself, after the last batch. No more batches follow. This
   * method is not called after {@link Watch#close}.
   *
   * <p>If you do not override this method (a lambda cannot), the client logs a warning with the key
   * range and the reason. It logs no warning for {@link WatchEnd.ConnectionClosed}.
   */
  default void onEnd(WatchEnd end) {
    DefaultEndHandler.run();
  }

  /**
   * Called when {@link #onBatch} or {@link #onEnd} has thrown an exception, which the client has
   * already logged. This method does not report disconnects or errors from etcd.
   *
   * <p>After an exception from {@code onBatch}, the watch continues with the next batch. The failed
   * batch is not delivered again, so you miss any events in it that you had not processed yet. To
   * lose only the event that failed, process the events with {@link WatchBatch#forEachEvent} in
   * {@code onBatch}. {@code forEachEvent} catches and logs each exception itself, so {@code
   * onError} is not called for those exceptions.
   */
  default void onError(Throwable thrown) {}
}
