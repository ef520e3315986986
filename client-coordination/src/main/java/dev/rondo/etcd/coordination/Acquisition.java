package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The caller's handle on one attempt to acquire a lock or a leadership. A {@link Contender} does
 * the work. This record lets the caller block for the outcome or get it as a future, and turns
 * failures into the exceptions that the application sees.
 *
 * @param outcome completes in the task loop ({@link Recipes#tasks}); cancelling it stops the
 *     attempt
 * @param observed the attempt as call observers see it; it ends when the outcome is known, or when
 *     the caller gives up
 * @param operation what is being acquired, such as "lock", for messages
 * @param timeout the timeout to report in messages: that of the whole attempt, or the call timeout
 *     if waiting for other holders has a separate limit
 */
record Acquisition<H extends HeldLock>(
    CompletableFuture<Optional<H>> outcome,
    ObservedCall observed,
    Scheduler scheduler,
    String operation,
    Duration timeout) {
  /** Waits for the outcome. If the thread is interrupted, this cancels the attempt and throws. */
  Optional<H> await() {
    return observed.endAfter(
        () -> {
          Optional<H> held = Blocking.await(handOver(Function.identity(), Runnable::run));
          held.ifPresent(HeldLock::assignToCurrentThread);
          return held;
        });
  }

  /**
   * Waits for the outcome, even if the thread is interrupted. The interrupt flag is restored after
   * the wait.
   */
  Optional<H> awaitUninterruptibly() {
    boolean isInterrupted = false;
    while (!outcome.isDone()) {
      try {
        scheduler.await(outcome, Contender.MAX_TIMEOUT);
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return await();
  }

  /** Returns a future for the application, which completes on the executor {@code callbacks}. */
  <T> CompletableFuture<T> future(Function<Optional<H>, T> result, Executor callbacks) {
    return OperationFuture.observed(
        observed, () -> handOver(result, observed.inContext(callbacks)));
  }

  /** Passes the outcome to a future. If its caller gives up, the lock is released. */
  <T> OperationFuture<T> handOver(Function<Optional<H>, T> result, Executor completion) {
    var future = new OperationFuture<T>(operation, WriteOutcome.NOT_APPLIED, scheduler, completion);
    future.onAbandoned(
        () -> {
          var unused = outcome.thenAccept(Acquisition::release);
        });
    var unused =
        future
            .step(outcome)
            .thenApply(result)
            .whenComplete(
                (held, thrown) ->
                    future.end(
                        held,
                        thrown == null ? null : failure(CompletionExceptions.unwrapped(thrown))));
    return future;
  }

  private static void release(Optional<? extends HeldLock> held) {
    var unused = held.map(HeldLock::closeAsync);
  }

  private EtcdException failure(Throwable cause) {
    if (cause instanceof TimeoutException) {
      String detail = "not acquired within " + DurationText.of(timeout) + ": " + cause.getMessage();
      return failure(Code.DEADLINE_EXCEEDED, detail, cause);
    }
    return cause instanceof EtcdException known
        ? failure(known.code(), "not acquired: " + known.reason(), cause)
        : failure(Code.CANCELLED, "the attempt was cancelled", cause);
  }

  /**
   * Always reports {@code NOT_APPLIED}, even if the last request has an unknown outcome, because a
   * failed attempt removes its own key.
   */
  private EtcdException failure(Code code, String detail, Throwable cause) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, detail, cause);
  }
}
