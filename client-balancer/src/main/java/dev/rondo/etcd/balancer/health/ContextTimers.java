package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Schedules tasks in a gRPC synchronization context. The timers run on the connection's own
 * scheduler, because gRPC's timers stop when their event loop is blocked.
 */
public record ContextTimers(Executor context, Scheduler scheduler) {
  /** Runs {@code task} after {@code delay}. */
  public Timer schedule(Runnable task, Duration delay) {
    return scheduler.after(delay.toNanos(), context, task);
  }

  /** Runs {@code task} after {@code delay} nanoseconds. */
  public Timer schedule(Runnable task, long delay) {
    return scheduler.after(delay, context, task);
  }
}
