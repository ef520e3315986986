package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call, followed by another one that depends on its result. Unlike the stages of {@link
 * CompletableFuture}, it cancels the call in flight if the caller cancels or completes it.
 */
public final class ChainedCall<T> extends CallerFuture<T> implements Blocking.Awaited {
  /**
   * Starts the second call after the end of the first one. Exactly one of the arguments is null.
   */
  @FunctionalInterface
  public interface NextCall<S, T> {
    /** Returns the second call, or a completed future if none is necessary. */
    CompletableFuture<T> call(@Nullable S result, @Nullable Throwable failure);
  }

  private final String operation;
  private volatile CompletableFuture<?> current;
  private volatile Runnable onAbandoned = () -> {};

  private ChainedCall(String operation, CompletableFuture<?> first) {
    this.operation = operation;
    this.current = first;
  }

  /**
   * Starts the second call when the first one has succeeded or failed.
   *
   * @param operation the name of the operation, for the exception if the caller is interrupted
   */
  public static <S, T> ChainedCall<T> of(
      String operation, CompletableFuture<S> first, NextCall<S, T> nextCall) {
    ChainedCall<T> steps = new ChainedCall<>(operation, first);
    var unused =
        first.whenComplete((result, failure) -> steps.startNext(nextCall, result, failure));
    return steps;
  }

  /**
   * Starts the second call when the first one has succeeded. If the first one fails, so does the
   * result.
   *
   * @param operation the name of the operation, for the exception if the caller is interrupted
   */
  public static <S, T> CompletableFuture<T> thenCall(
      String operation, CompletableFuture<S> first, Function<S, CompletableFuture<T>> second) {
    return of(
        operation,
        first,
        (result, failure) ->
            result == null
                ? CompletableFuture.failedFuture(Objects.requireNonNull(failure))
                : second.apply(result));
  }

  /**
   * Converts the result of a successful call.
   *
   * @param operation the name of the operation, for the exception if the caller is interrupted
   * @param change converts the result; if it throws, the returned future fails with that exception
   */
  public static <S, T> CompletableFuture<T> map(
      String operation, CompletableFuture<S> call, Function<? super S, ? extends T> change) {
    return thenCall(
        operation, call, result -> CompletableFuture.completedFuture(change.apply(result)));
  }

  /**
   * Converts the result of a successful call to something that must be closed.
   *
   * @param operation the name of the operation, for the exception if the caller is interrupted
   * @param close is called if the call has succeeded, but the caller has given up
   */
  public static <S, T> CompletableFuture<T> open(
      String operation, CompletableFuture<S> call, Function<S, T> open, Consumer<T> close) {
    ChainedCall<T> opened = new ChainedCall<>(operation, call);
    CompletableFuture<T> handle = call.thenApply(open);
    var unused =
        handle.whenComplete(
            (result, wrapped) ->
                opened.finish(result, wrapped == null ? null : wrapped.getCause()));
    return opened.onAbandoned(
        () -> {
          var unusedClosing = handle.thenAccept(close);
        });
  }

  /**
   * Sets what runs if the caller gives up, by ending this future in any way or by an interrupt. To
   * be called before the caller gets this future.
   */
  public ChainedCall<T> onAbandoned(Runnable action) {
    onAbandoned = action;
    return this;
  }

  private <S> void startNext(
      NextCall<S, T> nextCall, @Nullable S result, @Nullable Throwable failure) {
    if (isDone()) {
      return;
    }
    CompletableFuture<T> next;
    try {
      next = nextCall.call(result, failure);
    } catch (Throwable e) { // codecs in Kotlin may throw checked exceptions
      finish(null, e);
      return;
    }
    current = next;
    if (isDone()) { // concurrently, before the caller could see the second call
      next.cancel(true);
    }
    var unused = next.whenComplete(this::finish);
  }

  @Override
  protected void endedByCaller() {
    current.cancel(true);
    onAbandoned.run();
  }

  @Override
  public EtcdException abandoned(Code code, String detail, Throwable cause) {
    if (isDone() && !isCompletedExceptionally()) { // the result has arrived in the meantime
      onAbandoned.run();
    }
    return current instanceof Blocking.Awaited call
        ? call.abandoned(code, detail, cause)
        : EtcdException.of(code, WriteOutcome.UNKNOWN, operation, detail, cause);
  }

  @Override
  public long nanosLeft() {
    return current instanceof Blocking.Awaited call ? call.nanosLeft() : Long.MAX_VALUE;
  }

  @Override
  public @Nullable Scheduler scheduler() {
    return current instanceof Blocking.Awaited call ? call.scheduler() : null;
  }
}
