package dev.rondo.etcd.balancer.transport;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Finds out whether the event loop of a connection keeps up. One that is busy, blocked or without
 * CPU time sends no request and reads no response, so its member looks unresponsive.
 *
 * <p>Used in gRPC's synchronization context.
 */
public final class EventLoopPulse {
  private final NettyView netty;
  private long stalledFor;
  private volatile boolean isWaiting; // for the event loop to run the last task

  public EventLoopPulse(NettyView netty) {
    this.netty = netty;
  }

  /**
   * Returns for how long the event loop has been stalled: it has not run the task of the previous
   * call, or has not taken the connection yet. Otherwise gives it the next task. Called once in a
   * tick.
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
        isWaiting = false; // the event loop has ended, so waiting for it is of no use
      }
    }
    stalledFor = 0;
    return 0;
  }
}
