package dev.rondo.etcd.jetcd.settings;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the protobuf messages of every call to the classes in jetcd's package, because an
 * application's interceptors may cast messages to those classes. The conversion is needed for
 * watches, leases, locks, logins and probes, which use Rondo's own message classes.
 */
final class JetcdMessageInterceptor implements ClientInterceptor {
  private final Map<String, MethodDescriptor<?, ?>> methods =
      Stream.of(
              KVGrpc.getServiceDescriptor(),
              WatchGrpc.getServiceDescriptor(),
              LeaseGrpc.getServiceDescriptor(),
              ClusterGrpc.getServiceDescriptor(),
              MaintenanceGrpc.getServiceDescriptor(),
              AuthGrpc.getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .collect(
              Collectors.toUnmodifiableMap(MethodDescriptor::getFullMethodName, method -> method));

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    MethodDescriptor<?, ?> jetcds = methods.getOrDefault(method.getFullMethodName(), method);
    return jetcds.equals(method)
        ? next.newCall(method, options)
        : new ConvertingCall<>(method, jetcds, options, next);
  }

  private static final class ConvertingCall<Q, R, P, S> extends ClientCall<Q, R> {
    private final MethodDescriptor<Q, R> ours;
    private final MethodDescriptor<P, S> jetcds;
    private final ClientCall<P, S> call;

    ConvertingCall(
        MethodDescriptor<Q, R> ours,
        MethodDescriptor<P, S> jetcds,
        CallOptions options,
        Channel next) {
      this.ours = ours;
      this.jetcds = jetcds;
      this.call = next.newCall(jetcds, options);
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      call.start(
          new Listener<>() {
            @Override
            public void onHeaders(Metadata received) {
              listener.onHeaders(received);
            }

            @Override
            public void onMessage(S response) {
              listener.onMessage(ours.parseResponse(jetcds.streamResponse(response)));
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              listener.onClose(status, trailers);
            }

            @Override
            public void onReady() {
              listener.onReady();
            }
          },
          headers);
    }

    @Override
    public void sendMessage(Q request) {
      call.sendMessage(jetcds.parseRequest(ours.streamRequest(request)));
    }

    @Override
    public void request(int count) {
      call.request(count);
    }

    @Override
    public void halfClose() {
      call.halfClose();
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
      call.cancel(message, cause);
    }

    @Override
    public boolean isReady() {
      return call.isReady();
    }
  }
}
