package dev.rondo.etcd.companion.engine;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The executors and the clock of an engine. Several members may share them. The engine does not
 * shut them down.
 *
 * @param scheduler runs short tasks after a delay
 * @param nanoTime a monotonic clock, in nanoseconds
 * @param readers runs reads that may take long, and reads that waited for the log
 */
public record EngineExecutors(
    ScheduledExecutorService scheduler, LongSupplier nanoTime, Executor readers) {
  private static final Logger log = LoggerFactory.getLogger(EngineExecutors.class);

  long now() {
    return nanoTime.getAsLong();
  }

  void after(Duration delay, Runnable task) {
    var unused = timer(delay, task);
  }

  /** Runs a task after a delay. The returned future can cancel it. */
  Future<?> timer(Duration delay, Runnable task) {
    return scheduler.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Runs a task periodically, even after it has failed. */
  Future<?> every(Duration period, Runnable task) {
    return scheduler.scheduleWithFixedDelay(
        () -> attempt(task), period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static void attempt(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | OutOfMemoryError e) {
      log.warn(
          "a periodic task failed and will be retried; if this repeats although the"
              + " JVM has enough memory, it is a bug in the companion",
          e);
    }
  }
}
