package dev.rondo.etcd.simulation.network;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Makes every cancelled stream end, as it does with Netty. The in-process transport ignores the
 * cancellation of a stream that the server has closed, and waits until its messages are read.
 */
public final class PromptCancel implements ClientInterceptor {
  private static final int ALL_MESSAGES = Integer.MAX_VALUE / 2; // gRPC adds it to earlier requests

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      private boolean isReading;

      @Override
      public void request(int messages) {
        isReading = true;
        super.request(messages);
      }

      @Override
      public void cancel(@Nullable String message, @Nullable Throwable cause) {
        super.cancel(message, cause);
        if (isReading) {
          isReading = false;
          super.request(ALL_MESSAGES);
        }
      }
    };
  }
}
