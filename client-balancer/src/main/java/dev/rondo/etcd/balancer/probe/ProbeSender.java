package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.balancer.health.SignsOfLife;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.MemberProbe;
import dev.rondo.etcd.wire.RangeRequest;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the gRPC calls for all probes of one channel. Thread-safe. It runs the application's
 * interceptors, so it must not be called in gRPC's synchronization context.
 */
public final class ProbeSender {
  private final Scheduler scheduler;
  private final ProbeCredentials credentials;
  private final RestoreDetector store;
  private volatile @Nullable Channel channel;

  public ProbeSender(Scheduler scheduler, ProbeCredentials credentials, RestoreDetector store) {
    this.store = store;
    this.scheduler = scheduler;
    this.credentials = credentials;
  }

  /** Sets the channel for the probes. Must be called before the first probe. */
  public void setChannel(Channel channel) {
    this.channel = channel;
  }

  RestoreDetector store() {
    return store;
  }

  ProbeCredentials credentials() {
    return credentials;
  }

  /** Sends a probe. {@code then} is called on a thread of gRPC. */
  <Q, R> void send(
      EndpointConnection connection,
      MethodDescriptor<Q, R> method,
      Q request,
      Metadata headers,
      @Nullable Token token,
      Duration limit,
      Consumer<ProbeResponse<R>> then) {
    if (!connection.health().isBalancer() && !connection.mayBeBalancer()) {
      sendOnce(connection, method, request, headers, token, limit, then);
      return;
    }
    Consumer<Consumer<ProbeResponse<R>>> once =
        callback -> {
          Metadata own = new Metadata(); // gRPC changes the headers that it gets
          own.merge(headers);
          sendOnce(connection, method, request, own, token, limit, callback);
        };
    new RepeatedProbe<>(scheduler, connection.health(), request instanceof RangeRequest, once, then)
        .start();
  }

  /** As {@link #send}, but the request is not repeated at a balancer of requests. */
  <Q, R> void sendOnce(
      EndpointConnection connection,
      MethodDescriptor<Q, R> method,
      Q request,
      Metadata headers,
      @Nullable Token token,
      Duration limit,
      Consumer<ProbeResponse<R>> then) {
    if (scheduler.isClosed()) {
      then.accept(
          new ProbeResponse<>(
              null, Status.CANCELLED.withDescription("the client was closed"), Duration.ZERO));
      return;
    }
    if (token != null) {
      token.addTo(headers);
    }
    long start = scheduler.nanoTime();
    MemberProbe.send(
        Objects.requireNonNull(channel),
        connection,
        method,
        request,
        headers,
        scheduler.deadline(limit.toNanos()),
        (message, status) -> {
          var response = new ProbeResponse<R>(message, status, scheduler.since(start));
          connection.respondedBy(response.header());
          if (FailureReason.isProxyError(status)) {
            connection.health().signs().expectResponse();
          }
          if (!method.equals(HealthCheck.METHOD)) { // that is quick even where etcd is not
            recordTime(connection.health().signs(), request, response);
          }
          if (token != null && TokenRefusal.isTokenRefused(response.code())) {
            credentials.refused(token, connection.member());
          } else if (token != null && response.result() == ProbeResult.ANSWERED) {
            token.acceptedBy(connection.member());
          } else if (response.result() == ProbeResult.TIMED_OUT) {
            connection.doubt(token);
          }
          then.accept(response);
        });
  }

  /** A read also waits for the leader, and so for an election. */
  private static void recordTime(SignsOfLife signs, Object request, ProbeResponse<?> response) {
    boolean isAnswered = response.message() != null || response.isAuthRefusal();
    if (isAnswered && !(request instanceof RangeRequest)) {
      signs.probeAnswered(response.took().toNanos());
    } else if (isAnswered) {
      signs.responded(response.took().toNanos());
    }
  }
}
