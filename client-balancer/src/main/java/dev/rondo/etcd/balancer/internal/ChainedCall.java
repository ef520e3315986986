package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call, followed by another one that depends on its result. Unlike the stages of {@link
 * CompletableFuture}, cancelling it cancels the call in flight.
 */
public final class ChainedCall<T> extends CompletableFuture<T> implements Blocking.Awaited {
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

  private ChainedCall(String operation, CompletableFuture<?> first) {
    this.operation = operation;
    this.current = first;
  }

  /**
   * Starts the second call when the first one has succeeded or failed.
   *
   * @param operation the name of the operation, for the exception if the caller is interrupted
   */
  public static <S, T> CompletableFuture<T> of(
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

  private <S> void startNext(
      NextCall<S, T> nextCall, @Nullable S result, @Nullable Throwable failure) {
    if (isDone()) {
      return;
    }
    CompletableFuture<T> next;
    try {
      next = nextCall.call(result, failure);
    } catch (Throwable e) { // codecs in Kotlin may throw checked exceptions
      completeExceptionally(e);
      return;
    }
    current = next;
    if (isCancelled()) { // concurrently, before cancel() could see the second call
      next.cancel(true);
    }
    var unused = next.whenComplete(this::finish);
  }

  private void finish(@Nullable T result, @Nullable Throwable failure) {
    if (failure != null) {
      completeExceptionally(failure);
    } else {
      complete(result);
    }
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    boolean cancelled = super.cancel(mayInterruptIfRunning);
    current.cancel(mayInterruptIfRunning);
    return cancelled;
  }

  @Override
  public EtcdException abandoned(Code code, String detail, Throwable cause) {
    return current instanceof Blocking.Awaited call
        ? call.abandoned(code, detail, cause)
        : EtcdException.of(code, WriteOutcome.UNKNOWN, operation, detail, cause);
  }

  @Override
  public long nanosLeft() {
    return current instanceof Blocking.Awaited call ? call.nanosLeft() : Long.MAX_VALUE;
  }
}
