package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Schedules tasks in a gRPC synchronization context. The timers use Rondo's {@link Scheduler}
 * instead of gRPC's timers, which stop when their event loop is blocked.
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
