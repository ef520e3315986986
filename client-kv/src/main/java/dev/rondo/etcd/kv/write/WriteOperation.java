package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The future of a write that consists of several steps, such as a lease grant followed by a put.
 * All steps share one deadline. This class tracks which step can apply the write, so that it can
 * report the failure of any step with the correct outcome for the write as a whole.
 */
final class WriteOperation<T> extends OperationFuture<T> {
  private final Calls calls;
  private final Function<TxnResponse, T> result;
  private final SharedDeadline deadline;
  private Runnable onEnd = () -> {}; // used by one step at a time
  // The step that can apply the write. Set to this object while that step is being started.
  private volatile @Nullable Future<?> write;

  WriteOperation(Calls calls, String operation, Function<TxnResponse, T> result) {
    super(
        calls.settings().callersOperation(operation),
        WriteOutcome.UNKNOWN,
        calls.scheduler(),
        calls.completion());
    this.calls = calls;
    this.result = result;
    this.deadline = new SharedDeadline(calls.followUp(), operation);
  }

  /**
   * Registers this write as a call in flight. If the connection no longer accepts calls, fails the
   * write and returns false.
   */
  boolean begin() {
    try {
      onEnd = calls.begin(operation());
      return true;
    } catch (EtcdException closed) {
      fail(closed);
      return false;
    }
  }

  /** Returns the {@link Calls} for the next step, whose timeout is the write's remaining time. */
  Calls calls() {
    return deadline.calls();
  }

  /**
   * Starts the step that can apply the write. Call this method only if no earlier step can still be
   * applied.
   */
  <S> CompletableFuture<S> send(Function<Calls, CompletableFuture<S>> call) {
    write = this;
    if (isDone()) { // the caller has given up, and may have been told that nothing was sent
      write = null;
      return CompletableFuture.failedFuture(notApplied(Code.CANCELLED, "the call was cancelled"));
    }
    CompletableFuture<S> step = call.apply(calls());
    write = step;
    return step(step);
  }

  /** Like {@link #send}, for a step whose response or failure is that of the whole write. */
  void finishWith(Function<Calls, CompletableFuture<TxnResponse>> call) {
    then(send(call), response -> succeed(() -> response), this::fail);
  }

  /** Cancels the step that can apply the write, and returns whether its request has been sent. */
  @Override
  public boolean wasSent() {
    Future<?> step = write;
    if (step == null || step == this) {
      return step != null;
    }
    step.cancel(true);
    return !(step instanceof Blocking.Awaited call) || call.wasSent();
  }

  @Override
  public boolean mayBeRepeated() {
    return write instanceof Blocking.Awaited call && call != this && call.mayBeRepeated();
  }

  @Override
  public boolean cancelIfUnsent() {
    Future<?> step = write;
    if (step == null) {
      return cancel(false);
    }
    return step != this && step instanceof Blocking.Awaited call && call.cancelIfUnsent();
  }

  /**
   * Calls {@code next} if {@code step} succeeds, or {@code failed} if it fails. If either callback
   * throws an exception, the write fails with that exception.
   */
  <S> void then(CompletableFuture<S> step, Consumer<S> next, Consumer<Throwable> failed) {
    var unused =
        step.whenComplete(
            (value, failure) -> {
              try {
                if (failure == null) {
                  next.accept(value);
                } else {
                  failed.accept(CompletionExceptions.unwrapped(failure));
                }
              } catch (RuntimeException | Error e) { // would otherwise be lost in the unused future
                fail(e);
              }
            });
  }

  /**
   * Registers a {@link #step} that has no timeout of its own because it is not a call, such as the
   * wait for a slot. Fails that step at the write's deadline.
   */
  <S> CompletableFuture<S> untilDeadline(CompletableFuture<S> step, String reason) {
    if (step.isDone()) {
      return step;
    }
    Runnable timeOut =
        () ->
            step.completeExceptionally(
                notApplied(
                    Code.DEADLINE_EXCEEDED,
                    calls.withReasonOr(
                        Advice.TIMEOUT,
                        reason + " for " + DurationText.of(calls.settings().callersTimeout()),
                        null)));
    deadline.unlessDone(step, timeOut);
    return step(step);
  }

  EtcdException notApplied(Code code, String detail) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation(), detail, null);
  }

  /**
   * Converts the failure of a step into the failure of a write that has certainly not been applied.
   * If the step's own outcome is unknown, its exception is left out of the chain of causes, where
   * it would contradict that.
   */
  Throwable notApplied(String preface, Throwable thrown) {
    if (!(thrown instanceof EtcdException failure)) {
      return thrown;
    }
    if (failure.outcome() == WriteOutcome.NOT_APPLIED) {
      return EtcdException.of(
          failure.code(),
          WriteOutcome.NOT_APPLIED,
          operation(),
          preface + failure.reason(),
          failure);
    }
    EtcdException last = failure.getCause() instanceof EtcdException refusal ? refusal : failure;
    var call = EtcdException.Call.of(operation(), failure);
    return EtcdException.of(
        failure.code(), WriteOutcome.NOT_APPLIED, call, preface + last.reason(), last.getCause());
  }

  /**
   * Converts the failure of a step into the failure of an exactly-once write that may have been
   * applied.
   */
  EtcdException unknown(EtcdException failure) {
    var call = EtcdException.Call.of(operation(), failure);
    EtcdException unknown = unknown(failure.code(), call, failure.reason(), failure.getCause());
    Stream.of(failure.getSuppressed()).forEach(unknown::addSuppressed);
    return unknown;
  }

  private EtcdException unknown(
      Code code, EtcdException.Call call, String detail, @Nullable Throwable cause) {
    var advice =
        WriteSender.needsSlot(calls)
            ? Advice.UnknownOutcome.EXACTLY_ONCE_WRITE
            : Advice.UnknownOutcome.PLAIN_WRITE;
    String reason = advice.addTo(detail, code);
    return EtcdException.of(code, WriteOutcome.UNKNOWN, call, reason, cause);
  }

  void succeedAfter(CompletableFuture<?> step, Supplier<TxnResponse> response) {
    then(step, done -> succeed(response), this::fail);
  }

  void succeed(Supplier<TxnResponse> response) {
    T value;
    try {
      value = result.apply(response.get());
    } catch (RuntimeException | Error e) {
      fail(e);
      return;
    }
    finish(value, null);
  }

  void fail(Throwable failure) {
    finish(null, failure);
  }

  private void finish(@Nullable T value, @Nullable Throwable failure) {
    end(value, failure);
    Runnable once = onEnd;
    onEnd = () -> {};
    once.run();
  }

  @Override
  protected EtcdException abandonment(Code code, String detail, Throwable cause) {
    // This notifies the call in flight, which replaces stuck TCP connections and knows how many
    // attempts it has made.
    int attempts = super.abandonment(code, detail, cause).attempts();
    var call = new EtcdException.Call(operation(), null, attempts);
    return wasSent()
        ? unknown(code, call, detail, cause)
        : EtcdException.of(code, WriteOutcome.NOT_APPLIED, call, detail, cause);
  }

  @Override
  public long nanosLeft() {
    return deadline.nanosLeft();
  }
}
