package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.EtcdException;
import org.jspecify.annotations.Nullable;

/**
 * Is notified of the messages and the end of a stream. Called one at a time and in order, on the
 * executor with which the stream was opened.
 *
 * @param <R> response
 */
public interface StreamListener<R> {
  /** Called when {@link RpcStream#isReady} becomes true. */
  default void onReady() {}

  /** Called when {@link RpcStream#isStale} may have changed. */
  default void onStaleChange() {}

  /**
   * Called when another member would serve the stream better. {@code move} ends the stream with a
   * failure. An owner for whom that is costly may wait. It is called again each second, and the
   * stream ends anyway once its member has confirmed nothing for ten.
   */
  default void onMoveAdvised(Runnable move) {
    move.run();
  }

  /**
   * Called once when the connection is retired but may still work, if the stream has a {@linkplain
   * RpcStream#setProgressRequest progress request}. {@code move} ends the stream with a failure. It
   * ends anyway after half a second.
   */
  default void onMovePlanned(Runnable move) {
    move.run();
  }

  /** Called before the balancer sends the progress request of the stream. */
  default void onProgressRequested() {}

  /** Called for each message. {@link RpcStream#request} must be called to get more. */
  void onMessage(R message);

  /**
   * Called once, when the stream has ended.
   *
   * @param failure the reason; null if the server completed the stream normally
   */
  void onEnd(@Nullable EtcdException failure);
}
