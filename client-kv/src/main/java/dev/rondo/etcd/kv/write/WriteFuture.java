package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Timer;
import dev.rondo.etcd.wire.TxnResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future that the caller of an exactly-once write holds, with the deadline for all its steps.
 * If the caller cancels or completes it, the step in flight is cancelled.
 */
final class WriteFuture<T> extends CompletableFuture<T> implements Blocking.Awaited {
  private final Calls calls;
  private final String operation;
  private final Function<TxnResponse, T> result;
  private final long deadline;
  private Runnable onEnd = () -> {}; // used by one step at a time
  private volatile @Nullable Future<?> current;

  WriteFuture(Calls calls, String operation, Function<TxnResponse, T> result) {
    this.calls = calls;
    this.operation = operation;
    this.result = result;
    this.deadline = System.nanoTime() + Timer.nanos(calls.settings().timeout());
  }

  /** Returns false, and fails, if the connection accepts no more calls. */
  boolean begin() {
    try {
      onEnd = calls.begin(operation);
      return true;
    } catch (EtcdException closed) {
      fail(closed);
      return false;
    }
  }

  String operation() {
    return operation;
  }

  /** Returns calls with the time that is left, rounded up to what reads well in a message. */
  Calls step() {
    return calls
        .followUp()
        .within(Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(nanosLeft()) + 1));
  }

  /** Lets the caller cancel {@code step}, and returns it. */
  <S> CompletableFuture<S> cancellable(CompletableFuture<S> step) {
    current = step;
    stopIf(isDone());
    return step;
  }

  /** Makes a step that is no call {@link #cancellable}, and fails it at the deadline. */
  <S> CompletableFuture<S> untilDeadline(CompletableFuture<S> step, String reason) {
    if (step.isDone()) {
      return step;
    }
    Runnable timeOut =
        () ->
            step.completeExceptionally(
                notApplied(
                    Code.DEADLINE_EXCEEDED,
                    calls.withReason(reason + " for " + calls.settings().timeout(), null)));
    // Without a scheduler the connection is closed, which ends what the step waits for.
    Timer.unlessDone(step, nanosLeft(), calls.scheduler(), timeOut);
    return cancellable(step);
  }

  EtcdException notApplied(Code code, String detail) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, detail, null);
  }

  /** Returns the failure of a step for a write that was not applied. No cause says otherwise. */
  EtcdException notApplied(String preface, EtcdException failure) {
    if (failure.outcome() == WriteOutcome.NOT_APPLIED) {
      return EtcdException.of(
          failure.code(), WriteOutcome.NOT_APPLIED, operation, preface + failure.reason(), failure);
    }
    EtcdException last = failure.getCause() instanceof EtcdException refusal ? refusal : failure;
    var call =
        new EtcdException.Call(operation, failure.endpoint().orElse(null), failure.attempts());
    return EtcdException.of(
        failure.code(), WriteOutcome.NOT_APPLIED, call, preface + last.reason(), last.getCause());
  }

  void succeed(Supplier<TxnResponse> response) {
    T value;
    try {
      value = result.apply(response.get());
    } catch (RuntimeException | Error e) {
      fail(e);
      return;
    }
    end(() -> super.complete(value));
  }

  void fail(Throwable failure) {
    end(() -> super.completeExceptionally(failure));
  }

  private void end(Runnable completion) {
    calls.completion().execute(completion);
    Runnable once = onEnd;
    onEnd = () -> {};
    once.run();
  }

  private boolean stopIf(boolean isEndedByCaller) {
    Future<?> step = current;
    if (isEndedByCaller && step != null) {
      step.cancel(true);
    }
    return isEndedByCaller;
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    return stopIf(super.cancel(mayInterruptIfRunning));
  }

  @Override
  public boolean complete(T value) {
    return stopIf(super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return stopIf(super.completeExceptionally(failure));
  }

  @Override
  public EtcdException abandoned(Code code, String detail, Throwable cause) {
    return current instanceof Blocking.Awaited call
        ? call.abandoned(code, detail, cause)
        : EtcdException.of(code, WriteOutcome.UNKNOWN, operation, detail, cause);
  }

  @Override
  public long nanosLeft() {
    return deadline - System.nanoTime();
  }
}
