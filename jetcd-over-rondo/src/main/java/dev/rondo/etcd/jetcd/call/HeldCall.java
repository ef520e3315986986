package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.Blocking;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future of a call that {@link WatchBarrier} holds back and starts later. As with the
 * underlying call, {@link #cancel} returns false once the call has a result.
 */
final class HeldCall<T> extends CompletableFuture<T> implements Blocking.Awaited {
  private final Supplier<CompletableFuture<T>> operation;

  // guarded by this
  private @Nullable CompletableFuture<T> call;
  private boolean isWithdrawn;

  HeldCall(Supplier<CompletableFuture<T>> operation) {
    this.operation = operation;
  }

  void start() {
    CompletableFuture<T> started = startUnlessWithdrawn();
    if (started != null) {
      follow(started);
    }
  }

  private synchronized @Nullable CompletableFuture<T> startUnlessWithdrawn() {
    if (!isWithdrawn) {
      try {
        call = operation.get();
      } catch (RuntimeException | Error e) {
        call = CompletableFuture.failedFuture(e);
      }
    }
    return call;
  }

  private void follow(CompletableFuture<T> started) {
    var unused =
        started.whenComplete(
            (result, failure) -> {
              if (failure == null) {
                complete(result);
              } else {
                completeExceptionally(failure);
              }
            });
  }

  /**
   * Prevents the call from starting. Returns the call if it has already started, and null
   * otherwise.
   */
  private synchronized @Nullable CompletableFuture<T> withdraw() {
    isWithdrawn = true;
    return call;
  }

  void failUnlessStarted(EtcdException failure) {
    if (withdraw() == null) {
      completeExceptionally(failure);
    }
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    CompletableFuture<T> started = withdraw();
    if (started != null && !started.cancel(mayInterruptIfRunning)) {
      // The call is done, but the thread that completed it may not have copied the result to this
      // future yet.
      follow(started);
    }
    return super.cancel(mayInterruptIfRunning);
  }

  @Override
  public EtcdException abandoned(Code code, String detail, Throwable cause) {
    CompletableFuture<T> started = withdraw();
    return started == null
        ? JetcdCalls.refusal(code, "call", detail)
        : Blocking.abandoned(started, code, detail, cause);
  }
}
