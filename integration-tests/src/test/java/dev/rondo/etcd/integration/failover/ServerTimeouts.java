package dev.rondo.etcd.integration.failover;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.wire.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;

/**
 * Leaves the deadline of each read to the server. Usually both sides have a timer for it, and it is
 * a matter of chance which of them ends the call.
 */
final class ServerTimeouts implements ClientInterceptor {
  private static final Metadata.Key<String> TIMEOUT =
      Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    if (!method.equals(KVGrpc.getRangeMethod())) {
      return next.newCall(method, options);
    }
    long millis = requireNonNull(options.getDeadline()).timeRemaining(TimeUnit.MILLISECONDS);
    Metadata headers = new Metadata();
    headers.put(TIMEOUT, Math.max(1, millis) + "m");
    return MetadataUtils.newAttachHeadersInterceptor(headers)
        .interceptCall(method, options.withDeadline(null), next);
  }
}
