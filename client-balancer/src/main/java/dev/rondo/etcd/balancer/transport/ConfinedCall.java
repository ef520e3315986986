package dev.rondo.etcd.balancer.transport;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A call whose listener is always invoked on one executor, so that the listener's state can be
 * confined to that executor. gRPC itself already guarantees this, but an application's interceptor
 * may forward responses on any thread.
 */
final class ConfinedCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
  private final Executor executor;
  private final Consumer<Throwable> onListenerFailure;

  /**
   * Wraps {@code call}.
   *
   * @param executor must run its tasks one at a time and in order
   * @param onListenerFailure receives exceptions from the listener's methods, except {@code
   *     onClose}
   */
  ConfinedCall(ClientCall<Q, R> call, Executor executor, Consumer<Throwable> onListenerFailure) {
    super(call);
    this.executor = executor;
    this.onListenerFailure = onListenerFailure;
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    super.start(
        new Listener<>() {
          @Override
          public void onHeaders(Metadata received) {
            deliver(() -> listener.onHeaders(received));
          }

          @Override
          public void onReady() {
            deliver(listener::onReady);
          }

          @Override
          public void onMessage(R message) {
            deliver(() -> listener.onMessage(message));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            executor.execute(() -> listener.onClose(status, trailers));
          }
        },
        headers);
  }

  private void deliver(Runnable callback) {
    executor.execute(
        () -> {
          try {
            callback.run();
          } catch (Throwable e) {
            onListenerFailure.accept(e);
          }
        });
  }
}
