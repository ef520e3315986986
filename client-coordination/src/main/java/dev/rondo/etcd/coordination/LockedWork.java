package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of {@link Lock#withLockAsync}: acquires the lock, starts the application's work, and
 * releases the lock when the work's stage has completed. Thread-safe.
 *
 * <p>The stage is never cancelled. Cancelling a {@code CompletableFuture} completes it without
 * stopping the code behind it, so the lock would be released in the middle of the work.
 */
final class LockedWork<T extends @Nullable Object> {
  private static final Logger log = LoggerFactory.getLogger(LockedWork.class);

  private final Function<? super HeldLock, ? extends CompletionStage<T>> work;
  private final String operation;
  private final ObservedCall observed;
  private final Executor callbacks;
  private final CompletableFuture<HeldLock> acquired;
  private final OperationFuture<T> result;

  /** Set by the start of the work or by the caller's giving up. The first one releases the lock. */
  private final AtomicBoolean isClaimed = new AtomicBoolean();

  LockedWork(
      Acquisition<HeldLock> attempt,
      Executor callbacks,
      Function<? super HeldLock, ? extends CompletionStage<T>> work) {
    this.work = work;
    this.operation = attempt.operation();
    this.observed = attempt.observed();
    this.callbacks = observed.inContext(callbacks);
    this.acquired = attempt.handOver(Optional::orElseThrow, Runnable::run);
    this.result =
        new OperationFuture<>(
            operation, WriteOutcome.NOT_APPLIED, attempt.scheduler(), this.callbacks);
  }

  /** Returns the future for the application. */
  CompletableFuture<T> start() {
    result.onAbandoned(this::releaseUnlessStarted);
    var unused = result.step(acquired).whenComplete(this::attemptEnded);
    return OperationFuture.observed(observed, () -> result);
  }

  private void attemptEnded(@Nullable HeldLock held, @Nullable Throwable failure) {
    if (held == null) {
      result.end(null, failure);
    } else {
      observed.end(null); // the time of the work does not count as a call to etcd
      callbacks.execute(() -> startWork(held));
    }
  }

  private void releaseUnlessStarted() {
    if (isClaimed.compareAndSet(false, true)) {
      var unused = acquired.thenCompose(HeldLock::closeAsync);
    }
  }

  private void startWork(HeldLock held) {
    if (result.isDone() || !held.isHeld()) { // the executor may have been busy for a long time
      releaseUnlessStarted();
      result.end(null, HeldLock.noLongerHeld());
      return;
    }
    if (!isClaimed.compareAndSet(false, true)) {
      return;
    }
    var ended = new CompletableFuture<T>();
    held.key().notifier().setStageEnd(ended);
    var unused =
        ended.whenComplete(
            (value, thrown) -> observed.runInContext(() -> release(held, value, thrown)));
    try {
      var unusedStage =
          Objects.requireNonNull(
                  work.apply(held), "the work of withLockAsync returned null instead of a stage")
              .handle(
                  (value, thrown) ->
                      thrown == null ? ended.complete(value) : ended.completeExceptionally(thrown));
    } catch (Throwable e) { // functions in Kotlin may throw checked exceptions
      ended.completeExceptionally(e);
    }
  }

  private void release(HeldLock held, @Nullable T value, @Nullable Throwable thrown) {
    Throwable own = thrown == null ? null : CompletionExceptions.unwrapped(thrown);
    Throwable failure = held.isLost() ? lost(held, own) : own;
    var unused = held.closeAsync().thenRun(() -> result.end(value, failure));
    if (failure != null) {
      var unusedCheck = result.whenComplete((ignored, seen) -> warnIfMissed(failure, seen));
    }
  }

  private EtcdException lost(HeldLock held, @Nullable Throwable thrown) {
    return EtcdException.of(
        Code.GUARD_FAILED,
        WriteOutcome.UNKNOWN,
        operation,
        "the lock was lost before the work ended: "
            + held.lossReason()
            + ". The work is not rolled back, and another holder may have worked at the same time",
        thrown);
  }

  @SuppressWarnings("ReferenceEquality") // asks whether the caller got this very exception
  private static void warnIfMissed(Throwable failure, @Nullable Throwable seen) {
    boolean isStop =
        (failure instanceof CancellationException && failure.getSuppressed().length == 0)
            || FailureLog.isOnlyStop(failure);
    if (seen != failure && !isStop) {
      FailureLog.warn(
          log,
          "the work of withLockAsync has failed after its caller stopped waiting. Check whether the"
              + " work has to be repeated",
          failure);
    }
  }
}
