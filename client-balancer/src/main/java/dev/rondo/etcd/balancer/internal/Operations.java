package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Chains a second call or a conversion to an asynchronous call. The stages of a plain {@link
 * CompletableFuture} do not pass a cancellation on to the call. These methods instead return an
 * {@link OperationFuture}, which cancels the call in flight if the caller cancels or completes it.
 *
 * <p>Each method takes the name of the operation, which appears in the exception if the caller is
 * interrupted.
 */
public final class Operations {
  /**
   * Starts the second call once the first call has finished. It receives either the first call's
   * result or its failure, and the other argument is null.
   */
  @FunctionalInterface
  public interface NextCall<S, T> {
    /** Returns the second call, or a completed future if none is necessary. */
    CompletableFuture<T> call(@Nullable S result, @Nullable Throwable failure);
  }

  private Operations() {}

  /** Starts the second call when the first one has succeeded or failed. */
  public static <S, T> OperationFuture<T> chain(
      String operation, CompletableFuture<S> first, NextCall<S, T> second) {
    OperationFuture<T> both = startingWith(operation, first);
    var unused = first.whenComplete((result, failure) -> startNext(both, second, result, failure));
    return both;
  }

  private static <T> OperationFuture<T> startingWith(String operation, CompletableFuture<?> first) {
    OperationFuture<T> future =
        new OperationFuture<>(operation, WriteOutcome.UNKNOWN, null, Runnable::run);
    var unused = future.step(first);
    return future;
  }

  private static <S, T> void startNext(
      OperationFuture<T> both,
      NextCall<S, T> second,
      @Nullable S result,
      @Nullable Throwable failure) {
    if (both.isDone()) {
      return;
    }
    try {
      var unused = both.step(second.call(result, failure)).whenComplete(both::end);
    } catch (Throwable e) { // codecs in Kotlin may throw checked exceptions
      both.end(null, e);
    }
  }

  /**
   * Starts the second call when the first call has succeeded. If the first call fails, the returned
   * future fails with the same exception.
   */
  public static <S, T> OperationFuture<T> thenCall(
      String operation, CompletableFuture<S> first, Function<S, CompletableFuture<T>> second) {
    return chain(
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
   * @param change converts the result; if it throws, the returned future fails with that exception
   */
  public static <S, T> CompletableFuture<T> map(
      String operation, CompletableFuture<S> call, Function<? super S, ? extends T> change) {
    return thenCall(
        operation, call, result -> CompletableFuture.completedFuture(change.apply(result)));
  }

  /**
   * Converts the result of a successful call into a resource that must be closed.
   *
   * @param close closes the resource if the call has succeeded but the caller has given up, so that
   *     the resource does not leak
   */
  public static <S, T> CompletableFuture<T> open(
      String operation, CompletableFuture<S> call, Function<S, T> open, Consumer<T> close) {
    OperationFuture<T> opened = startingWith(operation, call);
    CompletableFuture<T> handle = call.thenApply(open);
    var unused =
        handle.whenComplete(
            (result, wrapped) ->
                opened.end(
                    result, wrapped == null ? null : CompletionExceptions.unwrapped(wrapped)));
    opened.onAbandoned(
        () -> {
          var unusedClosing = handle.thenAccept(close);
        });
    return opened;
  }
}
