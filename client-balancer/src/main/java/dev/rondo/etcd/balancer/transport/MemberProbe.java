package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.Limits.ProbeLimits;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A probe: a request that the client sends on its own initiative, on one particular connection, to
 * check that connection's member. Any response from one of etcd's services, even an error, shows
 * that the member is alive. An error from a proxy does not, and neither does a response from gRPC's
 * health service.
 */
public final class MemberProbe<R> extends ClientCall.Listener<R> {
  private static final CallOptions.Key<MemberProbe<?>> KEY =
      CallOptions.Key.create("dev.rondo.etcd.question");
  private static final CallOptions OPTIONS =
      MessageMemory.limitResponses(
          CallOptions.DEFAULT.withWaitForReady(), ProbeLimits.MAX_RESPONSE_BYTES);

  /** etcd does not send this response header, but nginx, Envoy and many other L7 proxies add it. */
  private static final Metadata.Key<String> SERVER =
      Metadata.Key.of("server", Metadata.ASCII_STRING_MARSHALLER);

  private final EndpointConnection connection;
  private final boolean isForEtcd; // false for gRPC's own health service
  private final BiConsumer<@Nullable R, Status> callback;
  private @Nullable R response;

  private MemberProbe(
      EndpointConnection connection, boolean isForEtcd, BiConsumer<@Nullable R, Status> callback) {
    this.isForEtcd = isForEtcd;
    this.connection = connection;
    this.callback = callback;
  }

  /**
   * Sends a probe.
   *
   * @param then receives the response (null if there is none) and the status of the call. It is
   *     called on a gRPC thread
   */
  public static <Q, R> void send(
      Channel channel,
      EndpointConnection connection,
      MethodDescriptor<Q, R> method,
      Q request,
      Metadata headers,
      Deadline deadline,
      BiConsumer<@Nullable R, Status> then) {
    boolean isForEtcd = method.getFullMethodName().startsWith("etcdserverpb.");
    MemberProbe<R> probe = new MemberProbe<>(connection, isForEtcd, then);
    ClientCall<Q, R> call =
        channel.newCall(method, OPTIONS.withDeadline(deadline).withOption(KEY, probe));
    call.start(probe, headers);
    call.request(2); // one response, and the end of the call
    call.sendMessage(request);
    call.halfClose();
  }

  public static @Nullable MemberProbe<?> of(CallOptions options) {
    return options.getOption(KEY);
  }

  public EndpointConnection connection() {
    return connection;
  }

  @Override
  public void onHeaders(Metadata headers) {
    lookForProxy(headers);
  }

  private void lookForProxy(Metadata received) {
    if (received.containsKey(SERVER)) {
      connection.proxyRecognized();
    }
  }

  @Override
  public void onMessage(R message) {
    response = message;
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    lookForProxy(trailers); // an error response may consist of trailers only
    callback.accept(response, status);
  }

  /** Returns a tracer that reports the probe's response to the connection as a sign of life. */
  ClientStreamTracer tracer() {
    if (!isForEtcd) {
      return new ClientStreamTracer() {};
    }
    return new ClientStreamTracer() {
      private volatile boolean hasTrailers;

      @Override
      public void inboundMessage(int sequence) {
        connection.inbound().responseArrived();
      }

      @Override
      public void inboundTrailers(Metadata trailers) {
        hasTrailers = true;
      }

      @Override
      public void streamClosed(Status status) {
        connection.inbound().streamClosed(status, hasTrailers);
      }
    };
  }
}
