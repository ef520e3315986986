package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.EtcdException;
import org.jspecify.annotations.Nullable;

/**
 * Receives the messages and state changes of an {@link RpcStream}. The methods are called one at a
 * time and in order, on the executor that was given when the stream was opened.
 *
 * @param <R> the response type
 */
public interface StreamListener<R> {
  /** Called when {@link RpcStream#isReady} becomes true. */
  default void onReady() {}

  /** Called when {@link RpcStream#isStale} may have changed. */
  default void onStaleChange() {}

  /**
   * Called when the stream should fail over, because another member would serve it better. Running
   * {@code failOver} ends the stream with a failure, so that the owner can open a new one.
   *
   * <p>If a failover is expensive, the owner may postpone it. This method is then called again at
   * intervals. Once the member has not confirmed for {@code FailoverLimits.HUNG_STREAM} that it is
   * up to date, {@link #onFailoverUrged} follows.
   */
  default void onFailoverAdvised(Runnable failOver) {
    failOver.run();
  }

  /**
   * Called when a watch stream has to fail over, because its member has been faulty for {@code
   * FailoverLimits.HUNG_STREAM} or the client has disconnected from it. The owner may keep the
   * stream only for watches that a failover would end. This method is then called again at
   * intervals, until the owner runs {@code failOver}, or the balancer gives up on the member and
   * ends the stream.
   */
  default void onFailoverUrged(Runnable failOver) {
    failOver.run();
  }

  /**
   * Called once when the stream is about to be moved although its TCP connection may still work,
   * for example because that connection is being replaced. This gives the owner time to prepare.
   * Running {@code failOver} ends the stream with a failure, and the stream is ended after {@code
   * FailoverLimits.PLANNED_FAILOVER} regardless.
   *
   * <p>This method is called only for streams that have a {@linkplain RpcStream#setProgressRequest
   * progress request}, and for lease renewal streams whose server is shutting down. Other streams
   * are ended immediately.
   */
  default void onFailoverPlanned(Runnable failOver) {
    failOver.run();
  }

  /**
   * Called just before the balancer sends the stream's {@linkplain RpcStream#setProgressRequest
   * progress request}.
   */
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
