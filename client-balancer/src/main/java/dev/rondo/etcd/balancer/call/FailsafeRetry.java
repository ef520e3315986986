package dev.rondo.etcd.balancer.call;

import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;
import dev.failsafe.spi.DefaultScheduledFuture;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the retry loop of a call with the Failsafe library, using the connection's scheduler for the
 * backoff.
 */
public final class FailsafeRetry {
  /**
   * Delays the warm-up, so that it does not compete with the application's first calls for CPU
   * time. An application that exits sooner does not need a warm-up.
   */
  private static final Duration WARM_UP_DELAY = Duration.ofSeconds(2);

  private static final AtomicBoolean wasWarmedUp = new AtomicBoolean();

  private FailsafeRetry() {}

  /**
   * Retries an operation whose first attempt has failed. The operation must enforce its own
   * deadline. Failsafe's time limit is not used, because it reads the system clock instead of the
   * scheduler's clock.
   *
   * @param first the failure of the first attempt
   * @param backoff returns how long to wait after a failure
   */
  static <R> CompletableFuture<R> retryAfter(
      AttemptFailure first,
      Scheduler scheduler,
      Predicate<AttemptFailure> mayRetry,
      Function<AttemptFailure, Duration> backoff,
      Supplier<CompletableFuture<R>> nextAttempt) {
    RetryPolicy<R> policy =
        RetryPolicy.<R>builder()
            .handleIf(failure -> failure instanceof AttemptFailure ended && mayRetry.test(ended))
            .withMaxRetries(-1)
            .withDelayFnOn(
                context -> backoff.apply((AttemptFailure) context.getLastException()),
                AttemptFailure.class)
            .build();
    return Failsafe.with(policy)
        .with((task, delay, unit) -> schedule(scheduler, unit.toNanos(delay), task))
        .getStageAsync( // the first execution replays the attempt that has already failed
            context ->
                context.getAttemptCount() == 0
                    ? CompletableFuture.failedFuture(first)
                    : nextAttempt.get());
  }

  private static ScheduledFuture<?> schedule(Scheduler scheduler, long nanos, Callable<?> task) {
    Timer timer = scheduler.after(nanos, Runnable::run, new FutureTask<>(task));
    return new DefaultScheduledFuture<Void>() {
      @Override
      public boolean cancel(boolean mayInterruptIfRunning) {
        timer.cancel();
        return true;
      }
    };
  }

  /**
   * Retries a dummy operation, once per JVM, in order to load Failsafe's classes. Otherwise the
   * first real retry would have to load several hundred classes in the middle of an outage, which
   * takes 70 ms on a busy machine.
   *
   * @param elsewhere runs the warm-up on a background thread
   */
  public static void warmUp(Consumer<Runnable> elsewhere, Scheduler scheduler) {
    scheduler.after(
        WARM_UP_DELAY,
        () -> {
          if (!wasWarmedUp.getAndSet(true)) {
            elsewhere.accept(() -> runWarmUp(scheduler));
          }
        });
  }

  private static void runWarmUp(Scheduler scheduler) {
    AttemptFailure first = AttemptFailure.withoutToken(Code.UNAVAILABLE, "nothing was sent");
    var success = CompletableFuture.completedFuture(true);
    var unused = retryAfter(first, scheduler, any -> true, any -> Duration.ZERO, () -> success);
  }
}
