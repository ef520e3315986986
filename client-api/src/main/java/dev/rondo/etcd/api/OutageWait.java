package dev.rondo.etcd.api;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.Internal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Ends the wait for a call that cleans up, such as the revocation of a lease, after two seconds of
 * outage. Calls that are made one after another wait once, not once each. Safe for use by many
 * threads.
 */
public final class OutageWait {
  private static final Duration INTERVAL = Duration.ofMillis(100);

  /** Two seconds, which is enough for several attempts to connect. */
  private static final int MAX_FAILED_CHECKS = 20;

  private final BooleanSupplier isOutage;
  private final BiConsumer<Duration, Runnable> timers;

  /** The last call whose wait was ended. */
  private volatile Future<?> overdue = CompletableFuture.completedFuture(null);

  /**
   * Creates an object for calls that share their wait.
   *
   * @param isOutage is asked ten times a second for each wait
   * @param scheduler asks it; once that is shut down, waits end only with their calls
   */
  public OutageWait(BooleanSupplier isOutage, ScheduledExecutorService scheduler) {
    this((delay, check) -> schedule(scheduler, delay, check), isOutage);
    requireNonNull(isOutage, "isOutage");
    requireNonNull(scheduler, "scheduler");
  }

  private OutageWait(BiConsumer<Duration, Runnable> timers, BooleanSupplier isOutage) {
    this.isOutage = isOutage;
    this.timers = timers;
  }

  /**
   * Returns an object whose checks run on the timers of a connection.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag")
  public static OutageWait onTimers(
      BooleanSupplier isOutage, BiConsumer<Duration, Runnable> timers) {
    return new OutageWait(timers, isOutage);
  }

  /**
   * Returns a future that completes as {@code call} does, or earlier and with null during an
   * outage. The call continues then.
   */
  public CompletableFuture<?> start(CompletableFuture<?> call) {
    requireNonNull(call, "call");
    CompletableFuture<?> wait = call.copy();
    timers.accept(Duration.ZERO, () -> check(call, wait, 0));
    return wait;
  }

  private void check(Future<?> call, CompletableFuture<?> wait, int failedChecks) {
    if (wait.isDone()) {
      return;
    }
    boolean hasFailed = isOutage.getAsBoolean();
    if (hasFailed && (failedChecks == MAX_FAILED_CHECKS || !overdue.isDone())) {
      overdue = call;
      wait.complete(null);
    } else {
      timers.accept(INTERVAL, () -> check(call, wait, hasFailed ? failedChecks + 1 : 0));
    }
  }

  private static void schedule(ScheduledExecutorService scheduler, Duration delay, Runnable check) {
    try {
      var unused = scheduler.schedule(check, delay.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The wait ends with the call.
    }
  }

  @Override
  public String toString() {
    return "OutageWait[hasOverdueCall=" + !overdue.isDone() + "]";
  }
}
