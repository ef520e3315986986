package dev.rondo.etcd.balancer.transport;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Detects a stalled event loop by submitting a trivial task to it at each tick. An event loop that
 * is busy, blocked or starved of CPU time sends no requests and reads no responses. Without this
 * check, the client would blame the member for the silence.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class EventLoopPulse {
  private final NettyView netty;
  private long stalledFor;
  private volatile boolean isWaiting; // true until the event loop has run the latest task

  public EventLoopPulse(NettyView netty) {
    this.netty = netty;
  }

  /**
   * Returns how long the event loop has been stalled, in nanoseconds. It counts as stalled if it
   * has not run the previously submitted task, or has not taken over the new connection yet.
   * Otherwise this method submits the next task and returns 0. Must be called once per tick.
   */
  public long poll() {
    if (isWaiting || netty.isWaitingForEventLoop()) {
      stalledFor += TICK;
      return stalledFor;
    }
    Executor eventLoop = netty.eventLoop();
    if (eventLoop != null) {
      isWaiting = true;
      try {
        eventLoop.execute(() -> isWaiting = false);
      } catch (RejectedExecutionException e) {
        isWaiting = false; // the event loop has terminated, so waiting for it is pointless
      }
    }
    stalledFor = 0;
    return 0;
  }
}
