package dev.rondo.etcd.balancer.connector;

import io.grpc.SynchronizationContext;
import java.util.concurrent.Executor;

/**
 * Runs tasks in gRPC's synchronization context, and remembers whether one has thrown and left its
 * work half done. gRPC means to give the channel up then, but logs the failure first. If the heap
 * is full, that throws too, and the channel stays. Thread-safe.
 */
public final class MonitoredContext implements Executor {
  private final SynchronizationContext context;
  private volatile boolean hasFailed;

  public MonitoredContext(SynchronizationContext context) {
    this.context = context;
  }

  @Override
  public void execute(Runnable task) {
    context.execute(
        () -> {
          try {
            task.run();
          } catch (RuntimeException | Error e) {
            taskFailed();
            throw e;
          }
        });
  }

  /** Records the failure of a task that gRPC has called itself. Needs no memory. */
  public void taskFailed() {
    hasFailed = true;
  }

  public boolean hasFailed() {
    return hasFailed;
  }
}
