package dev.rondo.etcd.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Ends the wait for a call that cleans up, such as the revocation of a lease, after two seconds of
 * outage. Calls that are made one after another wait once, not once each. Safe for use by many
 * threads.
 */
public final class OutageWait {
  private static final long INTERVAL_MILLIS = 100;

  /** Two seconds, which is enough for several attempts to connect. */
  private static final int MAX_FAILED_CHECKS = 20;

  private final BooleanSupplier isOutage;
  private final ScheduledExecutorService scheduler;

  /** The last call whose wait was ended. */
  private volatile Future<?> overdue = CompletableFuture.completedFuture(null);

  /**
   * Creates an object for calls that share their wait.
   *
   * @param isOutage is asked ten times a second for each wait
   * @param scheduler asks it; once that is shut down, waits end only with their calls
   */
  public OutageWait(BooleanSupplier isOutage, ScheduledExecutorService scheduler) {
    this.isOutage = isOutage;
    this.scheduler = scheduler;
  }

  /**
   * Returns a future that completes as {@code call} does, or earlier and with null during an
   * outage. The call continues then.
   */
  public CompletableFuture<?> start(CompletableFuture<?> call) {
    CompletableFuture<?> wait = call.copy();
    schedule(() -> check(call, wait, 0), 0);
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
      schedule(() -> check(call, wait, hasFailed ? failedChecks + 1 : 0), INTERVAL_MILLIS);
    }
  }

  private void schedule(Runnable check, long millis) {
    try {
      var unused = scheduler.schedule(check, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The wait ends with the call.
    }
  }
}
