package dev.rondo.etcd.integration;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.Predicate;

/**
 * Ends calls that a server has applied as if the connection had broken before the response.
 *
 * @param isLost gets the name of each call's method, such as {@code Put}
 * @param as the status with which they end
 */
public record LostResponses(Predicate<String> isLost, Status as) implements ClientInterceptor {
  public LostResponses(Predicate<String> isLost) {
    this(isLost, Status.UNAVAILABLE);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClientCall<Q, R> call = next.newCall(method, options);
    if (!isLost.test(method.getBareMethodName())) {
      return call;
    }
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(losing(listener), headers);
      }
    };
  }

  private <R> ClientCall.Listener<R> losing(ClientCall.Listener<R> listener) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onMessage(R response) {}

      @Override
      public void onClose(Status status, Metadata trailers) {
        super.onClose(status.isOk() ? as.withDescription("lost") : status, trailers);
      }
    };
  }
}
