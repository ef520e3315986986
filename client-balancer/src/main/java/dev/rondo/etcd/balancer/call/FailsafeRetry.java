package dev.rondo.etcd.balancer.call;

import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;
import dev.failsafe.spi.DefaultScheduledFuture;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Retries a failed operation with Failsafe. */
public final class FailsafeRetry {
  /** Leaves the processors to the first calls. A program that ends sooner needs no warm-up. */
  private static final Duration WARM_UP_DELAY = Duration.ofSeconds(2);

  private static final AtomicBoolean wasWarmedUp = new AtomicBoolean();

  /**
   * An operation that can be retried.
   *
   * @param <R> the result
   */
  interface RetryableOperation<R> {
    /** Whether to retry after this failure. */
    boolean mayRetry(AttemptFailure failure);

    /** Returns how long to wait after this failure. */
    Duration backoff(AttemptFailure failure);

    /** Starts the next attempt. */
    CompletableFuture<R> nextAttempt();
  }

  private FailsafeRetry() {}

  /**
   * Retries an operation whose first attempt has failed. The operation has the deadline, because
   * Failsafe's own limit reads the clock of this machine.
   *
   * @param first the failure of the first attempt
   */
  static <R> CompletableFuture<R> retryAfter(
      AttemptFailure first, Scheduler scheduler, RetryableOperation<R> retryableOperation) {
    RetryPolicy<R> policy =
        RetryPolicy.<R>builder()
            .handleIf(
                failure ->
                    failure instanceof AttemptFailure ended && retryableOperation.mayRetry(ended))
            .withMaxRetries(-1)
            .withDelayFnOn(
                context -> retryableOperation.backoff((AttemptFailure) context.getLastException()),
                AttemptFailure.class)
            .build();
    return Failsafe.with(policy)
        .with((task, delay, unit) -> schedule(scheduler, unit.toNanos(delay), task))
        .getStageAsync( // the first execution stands for the attempt that has already failed
            context ->
                context.getAttemptCount() == 0
                    ? CompletableFuture.failedFuture(first)
                    : retryableOperation.nextAttempt());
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
   * Retries an empty operation, once in this JVM, to load Failsafe's classes. Otherwise the first
   * retry would load several hundred classes, which takes 70 ms on a busy machine, in the middle of
   * an outage.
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
    var unused = retryAfter(first, scheduler, new WarmUpOperation());
  }

  private static final class WarmUpOperation implements RetryableOperation<Boolean> {
    @Override
    public boolean mayRetry(AttemptFailure failure) {
      return true;
    }

    @Override
    public Duration backoff(AttemptFailure failure) {
      return Duration.ZERO;
    }

    @Override
    public CompletableFuture<Boolean> nextAttempt() {
      return CompletableFuture.completedFuture(true);
    }
  }
}
