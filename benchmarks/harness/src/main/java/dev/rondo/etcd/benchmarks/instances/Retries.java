package dev.rondo.etcd.benchmarks.instances;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Retries as an application does: without end, and with jitter. */
public final class Retries {
  private static final int MIN_PAUSE_MILLIS = 250;
  private static final int MAX_PAUSE_MILLIS = 750;

  private Retries() {}

  /** Returns the result of the first attempt that succeeds. */
  public static <T> CompletableFuture<T> untilSuccess(Supplier<CompletableFuture<T>> attempt) {
    return attempt.get().exceptionallyComposeAsync(failure -> untilSuccess(attempt), afterPause());
  }

  /** Returns an executor that starts a task after about half a second. The task must not block. */
  public static Executor afterPause() {
    return after(ThreadLocalRandom.current().nextInt(MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS));
  }

  static Executor after(long millis) {
    // With two processors, the default executor would start a thread for each task.
    return CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run);
  }
}
