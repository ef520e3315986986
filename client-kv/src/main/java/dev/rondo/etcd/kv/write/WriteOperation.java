package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A write of several steps, within one deadline. It knows which step may apply the write, and words
 * the failures of the steps as outcomes of the whole.
 */
final class WriteOperation<T> extends OperationFuture<T> {
  private final Calls calls;
  private final Function<TxnResponse, T> result;
  private final SharedDeadline deadline;
  private Runnable onEnd = () -> {}; // used by one step at a time
  private volatile @Nullable Future<?> write; // the step that may apply it; this while it starts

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

  /** Returns false, and fails, if the connection accepts no more calls. */
  boolean begin() {
    try {
      onEnd = calls.begin(operation());
      return true;
    } catch (EtcdException closed) {
      fail(closed);
      return false;
    }
  }

  /** Returns the calls for the next step. */
  Calls calls() {
    return deadline.calls();
  }

  /** Starts the step that may apply the write. No earlier one can be applied any more. */
  <S> CompletableFuture<S> send(Function<Calls, CompletableFuture<S>> call) {
    write = this;
    if (isDone()) { // the caller may have been told that nothing was sent
      write = null;
      return CompletableFuture.failedFuture(notApplied(Code.CANCELLED, "the call was cancelled"));
    }
    CompletableFuture<S> step = call.apply(calls());
    write = step;
    return step(step);
  }

  /** Cancels the step that may apply the write, and returns whether it has left this process. */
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

  /** Continues after {@code step}. If that throws, the write fails. */
  <S> void then(CompletableFuture<S> step, Consumer<S> next, Consumer<Throwable> failed) {
    var unused =
        step.whenComplete(
            (value, failure) -> {
              try {
                if (failure == null) {
                  next.accept(value);
                } else {
                  failed.accept(unwrap(failure));
                }
              } catch (RuntimeException | Error e) { // nobody looks at this stage
                fail(e);
              }
            });
  }

  private static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException
        ? Objects.requireNonNull(failure.getCause())
        : failure;
  }

  /** Starts a {@link #step} that is no call, and fails it at the deadline. */
  <S> CompletableFuture<S> untilDeadline(CompletableFuture<S> step, String reason) {
    if (step.isDone()) {
      return step;
    }
    Runnable timeOut =
        () ->
            step.completeExceptionally(
                notApplied(
                    Code.DEADLINE_EXCEEDED,
                    calls.withReason(
                        reason + " for " + DurationText.of(calls.settings().callersTimeout()),
                        null)));
    deadline.unlessDone(step, timeOut);
    return step(step);
  }

  EtcdException notApplied(Code code, String detail) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation(), detail, null);
  }

  /** Returns the failure of a step for a write that was not applied. No cause says otherwise. */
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

  /** Returns the failure of a step for an exactly-once write that may have been applied. */
  EtcdException unknown(EtcdException failure) {
    var call = EtcdException.Call.of(operation(), failure);
    EtcdException unknown = unknown(failure.code(), call, failure.reason(), failure.getCause());
    Stream.of(failure.getSuppressed()).forEach(unknown::addSuppressed);
    return unknown;
  }

  private EtcdException unknown(
      Code code, EtcdException.Call call, String detail, @Nullable Throwable cause) {
    var advice =
        calls.settings().isExactlyOnce()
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
    // The call in flight replaces connections that are stuck, and knows its attempts.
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
