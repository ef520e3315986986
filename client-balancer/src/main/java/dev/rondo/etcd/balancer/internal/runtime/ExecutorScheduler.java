package dev.rondo.etcd.balancer.internal.runtime;

import io.grpc.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * A scheduler for tests and simulations that run on simulated time. It has no threads of its own,
 * and runs all tasks and timers on the executor that it is given.
 */
public class ExecutorScheduler extends Scheduler {
  private final RandomGenerator random;
  private final long start;

  /**
   * Creates a scheduler.
   *
   * @param timers runs all tasks and timers, and is shut down when this scheduler is closed
   * @param clock the clock that {@code timers} uses, in nanoseconds
   */
  public ExecutorScheduler(
      ScheduledExecutorService timers, LongSupplier clock, RandomGenerator random) {
    super(
        new Deadline.Ticker() {
          @Override
          public long nanoTime() {
            return clock.getAsLong();
          }
        },
        timers);
    this.random = random;
    this.start = clock.getAsLong();
  }

  @Override
  public Instant now() {
    return Instant.EPOCH.plus(since(start));
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public long uniqueId() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  @Override
  public Executor callbacks() {
    return untilClosed();
  }

  @Override
  public void executeBlocking(Runnable task) {
    callbacks().execute(task);
  }

  /** Returns immediately, because simulated time does not advance while a thread waits. */
  @Override
  public void await(Future<?> future, Duration timeout) throws InterruptedException {
    if (!future.isDone() && Thread.interrupted()) {
      throw new InterruptedException();
    }
  }
}
