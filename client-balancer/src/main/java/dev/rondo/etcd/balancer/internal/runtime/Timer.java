package dev.rondo.etcd.balancer.internal.runtime;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task that a {@link Scheduler} runs after a delay. The task can be cancelled until it starts,
 * even if its delay has passed and it is already queued in its executor. Thread-safe.
 */
public final class Timer {
  private static final Logger log = LoggerFactory.getLogger(Timer.class);

  private static final long FULL_HEAP_PAUSE_MILLIS = 100;

  private final Executor executor;
  private final Runnable task;
  private final Runnable start = this::run; // allocated now, in case the heap is full later
  private final AtomicBoolean isDue = new AtomicBoolean();
  private volatile @Nullable Future<?> alarm;
  private volatile boolean isCancelled;

  Timer(Executor executor, Runnable task) {
    this.executor = executor;
    this.task = task;
  }

  /** Sets the scheduled future that fires this timer, so that it can be cancelled as well. */
  void setAlarm(Future<?> scheduled) {
    alarm = scheduled;
  }

  void fire() {
    try {
      handOver();
    } catch (RuntimeException | Error e) { // the scheduled future would swallow it
      report(e);
    }
  }

  /** Logs a failure. Never throws, because an exception would stop a periodic timer permanently. */
  private static void report(Throwable failure) {
    try {
      log.warn(
          "a timer failed: the client could not start or run a scheduled task. Check the stack"
              + " trace for a lack of memory or threads, or for an executor of yours; otherwise"
              + " report a bug in Rondo",
          failure);
    } catch (RuntimeException | Error e) {
      // If the heap is full, logging fails too.
    }
  }

  /**
   * Submits the task to the executor. If that fails because the heap is full, keeps retrying until
   * it succeeds.
   */
  private void handOver() {
    isDue.set(true);
    while (true) {
      try {
        executor.execute(start);
        return;
      } catch (OutOfMemoryError e) {
        if (!isDue.get()) {
          throw e; // the task has started, and must not run twice
        }
        pauseAfter(e);
      }
    }
  }

  private void run() {
    if (isDue.compareAndSet(true, false) && !isCancelled) {
      task.run();
    }
  }

  /**
   * Sleeps briefly without allocating memory. If the thread is interrupted, throws {@code failure}.
   */
  static void pauseAfter(OutOfMemoryError failure) {
    try {
      Thread.sleep(FULL_HEAP_PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure;
    }
  }

  /** Returns {@code duration} in nanoseconds, or {@link Long#MAX_VALUE} if it is too long. */
  public static long nanos(Duration duration) {
    return TimeUnit.NANOSECONDS.convert(duration);
  }

  /** Cancels {@code timer}, unless it is null. */
  public static void stop(@Nullable Timer timer) {
    if (timer != null) {
      timer.cancel();
    }
  }

  /** Cancels the task if it has not started. */
  public void cancel() {
    isCancelled = true;
    Future<?> scheduled = alarm;
    if (scheduled != null) {
      scheduled.cancel(false);
    }
  }
}
