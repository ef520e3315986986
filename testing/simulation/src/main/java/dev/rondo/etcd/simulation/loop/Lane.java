package dev.rondo.etcd.simulation.loop;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Tasks that run in the order of their times, as those of one thread or one direction of a socket
 * do. While the lane is stalled, they wait in that order.
 */
public final class Lane extends AbstractExecutorService implements ScheduledExecutorService {
  /** Replaces the backoff of a failed subchannel, which gRPC draws without the seed. */
  private static final Duration GRPC_BACKOFF = Duration.ofSeconds(1);

  private final EventLoop loop;
  private final String name;
  private final BooleanSupplier isStalled;
  private final Queue<LaneTask> overdue = new ArrayDeque<>();
  private long lastArrival;
  private long end = Long.MAX_VALUE; // later tasks are dropped
  private boolean isShutDown;

  /**
   * Creates a lane.
   *
   * @param isStalled whoever makes this false again calls {@link EventLoop#wake}
   */
  public Lane(EventLoop loop, String name, BooleanSupplier isStalled) {
    this.loop = loop;
    this.name = name;
    this.isStalled = isStalled;
  }

  EventLoop loop() {
    return loop;
  }

  /** Runs {@code task} after this time, unless the lane is shut down by then. */
  public void after(Duration delay, Runnable task) {
    var unused = loop.add(this, delay.toNanos(), task);
  }

  /** Runs {@code arrival} after this time, but not before what was sent earlier. */
  public void send(Duration latency, Runnable arrival) {
    lastArrival = Math.max(lastArrival, loop.now() + latency.toNanos());
    var unused = loop.add(this, lastArrival - loop.now(), arrival);
  }

  void run(LaneTask task) {
    if (task.isCatchUp()) {
      catchUp();
    } else if (task.due() > end) {
      return;
    } else if (isStalled.getAsBoolean()) {
      overdue.add(task);
      loop.stalled(this);
    } else if (overdue.isEmpty()) {
      task.run();
    } else {
      overdue.add(task);
    }
  }

  void catchUpAfter(Duration delay) {
    var unused = loop.add(this, delay.toNanos(), LaneTask.CATCH_UP);
  }

  private void catchUp() {
    if (isStalled.getAsBoolean()) {
      loop.stalled(this);
    } else if (!overdue.isEmpty()) {
      catchUpAfter(Duration.ofNanos(1_000)); // first, because the task may block
      overdue.remove().run();
    }
  }

  @Override
  public void execute(Runnable task) {
    var unused = schedule(task, 0, TimeUnit.NANOSECONDS);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    if (isShutDown) {
      throw new RejectedExecutionException(name + " is shut down");
    }
    return loop.add(this, isGrpcBackoff(task) ? GRPC_BACKOFF.toNanos() : unit.toNanos(delay), task);
  }

  private static boolean isGrpcBackoff(Runnable task) {
    return task.getClass().getName().startsWith("io.grpc.")
        && task.toString().contains("EndOfCurrentBackoff");
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
    throw new UnsupportedOperationException("no result of a task can be awaited");
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long first, long period, TimeUnit unit) {
    return scheduleWithFixedDelay(task, first, period, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long first, long delay, TimeUnit unit) {
    LaneTask series = new LaneTask(this, loop.now(), 0, task);
    repeat(series, first, delay, unit);
    return series;
  }

  private void repeat(LaneTask series, long next, long delay, TimeUnit unit) {
    Runnable once =
        () -> {
          series.run();
          if (!series.isCancelled() && !isShutDown) {
            repeat(series, delay, delay, unit);
          }
        };
    var unused = schedule(once, next, unit);
  }

  /** Accepts no more tasks, and drops those that are not due. */
  @Override
  public void shutdown() {
    isShutDown = true;
    end = Math.min(end, loop.now());
  }

  /** Accepts no more tasks, and drops all. */
  @Override
  public List<Runnable> shutdownNow() {
    isShutDown = true;
    end = -1;
    overdue.clear();
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return isShutDown;
  }

  @Override
  public boolean isTerminated() {
    return isShutDown;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isShutDown;
  }

  @Override
  public String toString() {
    return name;
  }
}
