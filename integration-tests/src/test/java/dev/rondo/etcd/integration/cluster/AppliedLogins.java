package dev.rondo.etcd.integration.cluster;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.wire.AuthGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Holds each token back until all members have applied its login. Otherwise a member that lags
 * behind may refuse the token, and the number of logins depends on the load of the machine.
 */
final class AppliedLogins implements ClientInterceptor, AutoCloseable {
  private final List<Etcd> readers;

  AppliedLogins(Guarded guarded) {
    readers =
        guarded.cluster.endpoints().stream()
            .map(
                endpoint ->
                    Etcd.builder()
                        .endpoints(endpoint)
                        .user(Guarded.ROOT, Guarded.ROOT_PASSWORD)
                        .build())
            .toList();
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClientCall<Q, R> call = next.newCall(method, options);
    if (!method.equals(AuthGrpc.getAuthenticateMethod())) {
      return call;
    }
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(heldBack(listener), headers);
      }
    };
  }

  private <R> ClientCall.Listener<R> heldBack(ClientCall.Listener<R> listener) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onClose(Status status, Metadata trailers) {
        var unused =
            readAtAllMembers()
                .whenComplete(
                    (done, failure) ->
                        listener.onClose(
                            failure == null ? status : Status.fromThrowable(failure), trailers));
      }
    };
  }

  /** Completes when each member is connected, and has applied all that was committed before. */
  CompletableFuture<Void> readAtAllMembers() {
    return CompletableFuture.allOf(
        readers.stream()
            .map(reader -> reader.kv().async().get("any"))
            .toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public void close() {
    readers.forEach(Etcd::close);
  }
}
