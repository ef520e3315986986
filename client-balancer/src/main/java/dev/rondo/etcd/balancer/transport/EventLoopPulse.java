package dev.rondo.etcd.balancer.transport;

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
  private volatile boolean isWaiting; // for the event loop to run the last task

  public EventLoopPulse(NettyView netty) {
    this.netty = netty;
  }

  /**
   * Returns whether the event loop is stalled: it has not run the task of the previous call, or has
   * not taken the connection yet. Otherwise gives it the next task. Called once in a tick.
   */
  public boolean pollStalled() {
    if (isWaiting || netty.isWaitingForEventLoop()) {
      return true;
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
    return false;
  }
}
