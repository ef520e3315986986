package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.internal.runtime.NettyThreadLocals;
import io.grpc.SynchronizationContext;
import java.util.concurrent.Executor;

/**
 * Runs tasks in gRPC's synchronization context, and records whether any task has thrown an
 * exception, which may have left the balancer in an inconsistent state. Thread-safe.
 *
 * <p>Normally gRPC reacts to such an exception by failing the channel permanently ("panic mode").
 * But gRPC logs the exception first, and if the heap is full, the logging throws too and the broken
 * channel stays in use. {@link #hasFailed()} lets the client detect that case and replace the
 * channel.
 */
public final class MonitoredContext implements Executor {
  private final SynchronizationContext context;
  private volatile boolean hasFailed;

  public MonitoredContext(SynchronizationContext context) {
    this.context = context;
  }

  @Override
  public void execute(Runnable task) {
    // This thread may also run other tasks of the context, which may open TCP connections.
    boolean needsRemoval = NettyThreadLocals.needsRemoval();
    context.execute(
        () -> {
          try {
            task.run();
          } catch (RuntimeException | Error e) {
            taskFailed();
            throw e;
          }
        });
    NettyThreadLocals.removeIf(needsRemoval);
  }

  /**
   * Records an exception in a callback that gRPC has invoked directly, not through {@link
   * #execute}. Allocates no memory, so it also works when the heap is full.
   */
  public void taskFailed() {
    hasFailed = true;
  }

  public boolean hasFailed() {
    return hasFailed;
  }
}
