package dev.rondo.etcd.balancer.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A delayed task of a {@link SerialExecutor}. Unlike a future of the scheduler, it can be cancelled
 * until it starts, even if its delay is over and it waits for other tasks. Confined to the tasks of
 * that executor.
 */
public final class Timer {
  private final Runnable task;
  private @Nullable Future<?> alarm;
  private boolean isCancelled;

  /** Creates a timer for {@code task}. */
  Timer(Runnable task) {
    this.task = task;
  }

  /** Sets the scheduled future that runs this timer, so that it can be cancelled as well. */
  void setAlarm(Future<?> scheduled) {
    alarm = scheduled;
  }

  /** Runs the task unless the timer was cancelled. */
  void run() {
    if (!isCancelled) {
      task.run();
    }
  }

  /** Returns {@code duration} in nanoseconds, or {@link Long#MAX_VALUE} if it is too long. */
  public static long nanos(Duration duration) {
    return TimeUnit.NANOSECONDS.convert(duration);
  }

  /**
   * Runs {@code task} on the scheduler after this time, unless {@code awaited} ends before. Called
   * on any thread.
   *
   * @return false if the scheduler is shut down
   */
  public static boolean unlessDone(
      CompletableFuture<?> awaited, long nanos, ScheduledExecutorService scheduler, Runnable task) {
    if (awaited.isDone()) {
      return true;
    }
    try {
      Future<?> timeout = scheduler.schedule(task, nanos, TimeUnit.NANOSECONDS);
      var unused = awaited.whenComplete((value, failure) -> timeout.cancel(false));
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** Cancels {@code timer}, if there is one. */
  public static void stop(@Nullable Timer timer) {
    if (timer != null) {
      timer.cancel();
    }
  }

  /** Cancels the task if it has not started. */
  public void cancel() {
    isCancelled = true;
    if (alarm != null) {
      alarm.cancel(false);
    }
  }
}
