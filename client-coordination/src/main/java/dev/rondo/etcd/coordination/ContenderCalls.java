package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.RangeResult;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends the requests of a {@link Contender} or of another reader of its queue, one at a time, and
 * stops sending when they are no longer needed. Confined to the task loop ({@link Recipes#tasks}),
 * apart from the first request of a reader that is never cancelled.
 */
final class ContenderCalls {
  private final Supplier<AsyncKvClient> kv;
  private final BooleanSupplier isOver;
  private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);

  /**
   * Creates a sender.
   *
   * @param kv returns a client with the timeout for the next request
   */
  ContenderCalls(Supplier<AsyncKvClient> kv, BooleanSupplier isOver) {
    this.kv = kv;
    this.isOver = isOver;
  }

  AsyncKvClient kv() {
    return kv.get();
  }

  boolean isOver() {
    return isOver.getAsBoolean();
  }

  /** Sends a request. Returns a cancelled future instead if no more requests are needed. */
  <T> CompletableFuture<T> send(Function<AsyncKvClient, CompletableFuture<T>> request) {
    if (isOver()) {
      return CompletableFuture.failedFuture(new CancellationException());
    }
    CompletableFuture<T> sent = request.apply(kv());
    latest = sent;
    return sent;
  }

  CompletableFuture<RangeResult> get(KeyRange range, Consumer<GetOptions> options) {
    return send(client -> client.get(range, options));
  }

  /** Cancels the request that is in flight, if any. */
  void cancel() {
    latest.cancel(true);
  }
}
