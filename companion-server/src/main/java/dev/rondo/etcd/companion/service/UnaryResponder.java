package dev.rondo.etcd.companion.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Sends the response of a unary call when its future completes. */
public final class UnaryResponder {
  private UnaryResponder() {}

  /**
   * Calls {@code request}, and sends the response or the failure when its future completes. If the
   * client cancels the call or the deadline expires, the future is cancelled and nothing is sent.
   */
  public static <T> void send(StreamObserver<T> observer, Supplier<CompletableFuture<T>> request) {
    var client = (ServerCallStreamObserver<T>) observer;
    var answer = begin(request);
    client.setOnCancelHandler(() -> answer.cancel(false));
    // Sending can fail too, if the heap is too small for the response.
    var unused =
        answer
            .thenAccept(response -> respond(client, response))
            .whenComplete(
                (sent, failure) -> {
                  if (failure != null && !client.isCancelled()) {
                    client.onError(FailureStatus.status(failure).asRuntimeException());
                  }
                });
  }

  private static <T> void respond(ServerCallStreamObserver<T> client, T response) {
    if (!client.isCancelled()) {
      client.onNext(response);
      client.onCompleted();
    }
  }

  /**
   * Returns a failed future if {@code request} throws, so that failures are handled in one place.
   */
  static <T> CompletableFuture<T> begin(Supplier<CompletableFuture<T>> request) {
    try {
      return request.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
