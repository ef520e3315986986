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
 * Limits how long cleanup code waits for a call during an etcd outage. Use it when your application
 * shuts down, for example to delete a key or revoke a lease without waiting for the call's full
 * timeout. Thread-safe.
 *
 * <pre>{@code
 * ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
 * try {
 *   OutageWait outageWait =
 *       new OutageWait(() -> connection.outageReason().isPresent(), scheduler);
 *   outageWait.start(kv.async().delete("workers/7")).join();
 * } finally {
 *   scheduler.shutdown();
 * }
 * }</pre>
 *
 * <p>A wait ends when its call completes, or after two seconds of uninterrupted outage. If the wait
 * for one call has ended early and that call is still running, further waits end as soon as they
 * detect the outage. So if you use one {@code OutageWait} for several calls in a row, they wait two
 * seconds in total, not two seconds each.
 */
public final class OutageWait {
  private static final Duration INTERVAL = Duration.ofMillis(100);

  /**
   * Limits how many consecutive checks may find an outage before the wait ends. At one check per
   * {@link #INTERVAL}, this is two seconds, which is enough for several connection attempts.
   */
  private static final int MAX_FAILED_CHECKS = 20;

  private final BooleanSupplier isOutage;
  private final BiConsumer<Duration, Runnable> timers;

  /**
   * The most recent call whose wait was ended early. While this call is still running, other waits
   * end as soon as they detect the outage.
   */
  private volatile Future<?> overdue = CompletableFuture.completedFuture(null);

  /**
   * Creates an {@code OutageWait}. All calls that you pass to {@link #start} share its two-second
   * limit.
   *
   * @param isOutage returns whether there is an outage. It is polled ten times per second for each
   *     wait.
   * @param scheduler runs {@code isOutage}. Once the scheduler has been shut down, a wait ends only
   *     when its call completes.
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
   * Creates an {@code OutageWait} that schedules its checks with {@code timers} instead of an
   * executor, so that they can run on a connection's own scheduler.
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
   * Starts waiting for {@code call}. The returned future normally completes with the call's result
   * or failure. If an outage ends the wait early, the future completes with null, and the call
   * continues in the background.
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
      // The scheduler has been shut down, so the wait ends only when the call completes.
    }
  }

  @Override
  public String toString() {
    return "OutageWait[hasOverdueCall=" + !overdue.isDone() + "]";
  }
}
