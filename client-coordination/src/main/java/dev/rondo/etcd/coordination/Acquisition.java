package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The outcome of a {@link Contender}, for callers that block and for those that do not.
 *
 * @param outcome completes in the recipes' tasks; cancelling it ends the attempt
 * @param observed ends when the caller gets the outcome
 * @param operation what is acquired, for messages
 * @param timeout the timeout of the attempt, or of its calls
 */
record Acquisition<H extends HeldLock>(
    CompletableFuture<Optional<H>> outcome,
    ObservedCall observed,
    Scheduler scheduler,
    String operation,
    Duration timeout) {
  /** Waits for the outcome. An interrupt ends the attempt. */
  Optional<H> await() {
    return observed.endAfter(this::awaitOutcome);
  }

  /** Waits for the outcome. An interrupt only sets the thread's status, once the wait is over. */
  Optional<H> awaitUninterruptibly() {
    boolean isInterrupted = false;
    while (!outcome.isDone()) {
      try {
        scheduler.await(outcome, Contender.LONGEST);
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return await();
  }

  private Optional<H> awaitOutcome() {
    try {
      return scheduler.get(outcome);
    } catch (InterruptedException e) {
      outcome.cancel(true);
      var unused = outcome.thenAccept(Acquisition::release); // if it has just been acquired
      Thread.currentThread().interrupt();
      throw failure(Code.CANCELLED, "interrupted", e);
    } catch (ExecutionException e) {
      throw failure(Objects.requireNonNull(e.getCause()));
    }
  }

  /** Returns a future for the application, which completes on its executor. */
  <T> CompletableFuture<T> future(Function<Optional<H>, T> result, Executor callbacks) {
    return new Delivery<>(observed, outcome, result, Acquisition::release, this::failure)
        .start(callbacks);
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

  /** The attempt has left nothing behind, whatever the outcome of its last call was. */
  private EtcdException failure(Code code, String detail, Throwable cause) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, detail, cause);
  }
}
