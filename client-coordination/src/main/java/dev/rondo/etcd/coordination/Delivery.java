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
 * Hands the result of a call to the application, on its executor. If the application has cancelled
 * or completed its future before, the call is cancelled, or its result closed.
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
   * @param observed ends with the application's future
   * @param convert makes what the application gets; if it throws, the future fails
   * @param close does not block, and may be called twice
   */
  Delivery(
      ObservedCall observed, CompletableFuture<R> call, Function<R, T> convert, Consumer<R> close) {
    this(observed, call, convert, close, UnaryOperator.identity());
  }

  /** Creates a delivery whose future fails with what {@code explain} makes of a failure. */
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

  /** Returns the application's future. */
  CompletableFuture<T> start(Executor callbacks) {
    CompletableFuture<?> unused =
        call.whenCompleteAsync(this::offer, observed.inContext(callbacks));
    unused =
        future.whenComplete(
            (result, failure) -> {
              if (!isOffered) { // at once, because the executor may be busy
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
