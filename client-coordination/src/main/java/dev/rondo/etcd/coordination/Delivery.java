package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Passes the result of an internal call to the application's future, on the application's executor.
 * If the application cancels or completes its future first, this class cancels the call. If the
 * call has already produced a result, such as a held lock, this class closes the result so that it
 * does not leak.
 */
final class Delivery<R, T> {
  private final ObservedCall observed;
  private final CompletableFuture<R> call;
  private final Function<R, T> convert;
  private final Consumer<R> close;
  private final UnaryOperator<Throwable> explain;
  private final CompletableFuture<T> future = new CompletableFuture<>();
  private volatile boolean isOffered;

  /**
   * Creates a delivery.
   *
   * @param observed the call as call observers see it; it ends when the application's future
   *     completes
   * @param convert converts the result for the application; if it throws, the future fails
   * @param close closes a result that the application does not get; must not block, and may be
   *     called twice
   */
  Delivery(
      ObservedCall observed, CompletableFuture<R> call, Function<R, T> convert, Consumer<R> close) {
    this(observed, call, convert, close, UnaryOperator.identity());
  }

  /**
   * Creates a delivery that converts each failure with {@code explain} before the application sees
   * it.
   */
  Delivery(
      ObservedCall observed,
      CompletableFuture<R> call,
      Function<R, T> convert,
      Consumer<R> close,
      UnaryOperator<Throwable> explain) {
    this.observed = observed;
    this.explain = explain;
    this.call = call;
    this.convert = convert;
    this.close = close;
  }

  /** Starts waiting for the call, and returns the future for the application. */
  CompletableFuture<T> start(Executor callbacks) {
    CompletableFuture<?> unused =
        call.whenCompleteAsync(this::offer, observed.inContext(callbacks));
    unused =
        future.whenComplete(
            (result, failure) -> {
              if (!isOffered) { // the caller gave up; act now, because the executor may be busy
                if (observed.isOpen()) {
                  observed.end(explain.apply(gaveUp()));
                }
                giveUp();
              }
              observed.delivered();
            });
    return future;
  }

  private void offer(R result, @Nullable Throwable failure) {
    if (failure != null) {
      fail(explain.apply(failure));
      return;
    }
    try {
      T converted = convert.apply(result);
      isOffered = true;
      observed.end(null);
      if (!future.complete(converted)) {
        giveUp();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void fail(Throwable failure) {
    observed.end(failure);
    future.completeExceptionally(failure);
  }

  private static EtcdException gaveUp() {
    return EtcdException.of(
        Code.CANCELLED, WriteOutcome.UNKNOWN, "call", "the caller gave up", null);
  }

  private void giveUp() {
    call.cancel(true);
    var unused = call.thenAccept(close);
  }
}
