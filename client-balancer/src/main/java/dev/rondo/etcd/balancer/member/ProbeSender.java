package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.health.Budget;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits.L7Limits;
import dev.rondo.etcd.balancer.health.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.health.TimedProbe;
import dev.rondo.etcd.balancer.health.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.MemberProbe;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the probes of one connection, and records what each response reveals about the member, the
 * token and the store's revision.
 *
 * <p>Callers receive the responses in gRPC's synchronization context. The requests are started
 * outside that context, because starting a request runs the application's interceptors.
 */
final class ProbeSender {
  final EndpointConnection connection;
  final ProbeCredentials credentials;
  final ContextTimers timers;
  final Budget repeats;
  private final ProbeChannel shared;
  private final Scheduler scheduler;

  ProbeSender(EndpointConnection connection, ProbeChannel shared, ContextTimers timers) {
    this.connection = connection;
    this.credentials = shared.credentials();
    this.timers = timers;
    this.shared = shared;
    this.scheduler = timers.scheduler();
    this.repeats = new Budget(L7Limits.PROBE_REPEATS, scheduler::nanoTime);
  }

  /** Returns the highest revision that the client has seen in any response from the cluster. */
  long latestRevision() {
    return shared.store().latest().revision();
  }

  /**
   * Asks the member for its revision, with a request that needs no token. Passes that revision or
   * {@link #latestRevision}, whichever is higher, to {@code then}. If the request fails, {@code
   * then} is not called.
   */
  void readRevision(LongConsumer then) {
    send(
        ProbeRequest.EMPTY_TXN,
        null,
        ProbeLimits.MAX_TIMEOUT,
        response -> {
          if (response.status().isOk()) {
            then.accept(Math.max(response.header().getRevision(), latestRevision()));
          }
        });
  }

  /**
   * Tells the liveness check to expect data from the member, even though no call is waiting there.
   */
  void expectResponse() {
    connection.health().liveness().expectResponse();
  }

  /**
   * Sends a random number of small requests, up to two, to advance the rotation of an L7 load
   * balancer. Does nothing on other connections.
   *
   * <p>Suppose that a round-robin load balancer has three members and only this client, and that
   * the client sends two probes between retries. Without these requests, every retry would reach
   * the same member. Called on any thread.
   */
  void advanceLoadBalancer() {
    int turns = connection.health().isL7LoadBalancer() ? scheduler.random().nextInt(3) : 0;
    for (int i = 0; i < turns; i++) {
      scheduler.execute(
          () -> sendOnce(ProbeRequest.EMPTY_TXN, null, ProbeLimits.MIN_TIMEOUT, response -> {}));
    }
  }

  /** Returns the user's token, or null if there is none or this member has rejected it. */
  @Nullable Token token() {
    return credentials.tokenFor(connection.member());
  }

  <R> void send(
      ProbeRequest<?, R> request,
      @Nullable Token token,
      long timeout,
      Consumer<ProbeResponse<R>> then) {
    scheduler.execute(() -> start(request, token, timeout, inContext(then)));
  }

  /** Like {@link #send}, but also records the probe's latency for the comparison of the members. */
  <R> void sendTimed(
      ProbeRequest<?, R> request,
      @Nullable Token token,
      long timeout,
      Consumer<ProbeResponse<R>> then) {
    TimedProbe probe = connection.health().latency(request.path()).newProbe(scheduler.nanoTime());
    Consumer<ProbeResponse<R>> ended =
        response -> {
          probe.ended(scheduler.nanoTime(), response.result());
          inContext(then).accept(response);
        };
    scheduler.execute(
        () -> {
          probe.sent(scheduler.nanoTime());
          start(request, token, timeout, ended);
        });
  }

  private <R> Consumer<ProbeResponse<R>> inContext(Consumer<ProbeResponse<R>> then) {
    return response -> timers.context().execute(() -> then.accept(response));
  }

  private <R> void start(
      ProbeRequest<?, R> request,
      @Nullable Token token,
      long timeout,
      Consumer<ProbeResponse<R>> then) {
    Consumer<Consumer<ProbeResponse<R>>> once =
        callback -> sendOnce(request, token, timeout, callback);
    if (connection.health().isL7LoadBalancer() || connection.mayBeL7LoadBalancer()) {
      new RepeatedProbe<>(this, request.path(), once, then).start();
    } else {
      once.accept(then);
    }
  }

  private <Q, R> void sendOnce(
      ProbeRequest<Q, R> request,
      @Nullable Token token,
      long timeout,
      Consumer<ProbeResponse<R>> then) {
    if (scheduler.isClosed()) {
      then.accept(
          request.ended(null, Status.CANCELLED.withDescription("the client was closed"), 0));
      return;
    }
    Metadata headers = request.headers().get();
    if (token != null) {
      token.addTo(headers);
    }
    long start = scheduler.nanoTime();
    RestoreDetector.StorePosition begun = shared.store().latest();
    RestoreDetector.RaftIndexes knownIndexes = shared.store().raftIndexes();
    MemberProbe.send(
        shared.channel().get(),
        connection,
        request.method(),
        request.message(),
        headers,
        scheduler.deadline(timeout),
        (message, status) -> {
          var response = request.ended(message, status, scheduler.nanoTime() - start);
          if (!connection.respondedBy(response.header())) {
            then.accept(request.ended(null, EndpointConnection.OTHER_CLUSTER, response.took()));
            return;
          }
          reportLiveness(request, response);

          if (token != null) {
            reportToken(token, response);
          }
          if (message instanceof RangeResponse) {
            shared.store().observeQuorumProbe(begun, response.header());
          } else if (message instanceof StatusResponse reply) {
            shared.store().observeStatus(begun, knownIndexes, reply);
          }
          then.accept(response);
        });
  }

  /**
   * Reports a response to the liveness check. A gRPC health check is not reported, because it is
   * fast even when etcd itself is slow. A linearizable read counts as an ordinary response and not
   * as a probe's round trip, because its duration may include an election.
   */
  private void reportLiveness(ProbeRequest<?, ?> request, ProbeResponse<?> response) {
    if (FailureReason.isProxyError(response.status())) {
      expectResponse();
    } else if (response.isServed() && request.path() == ReadPath.QUORUM) {
      connection.health().liveness().responded(response.took());
    } else if (response.isServed() && !request.isHealthCheck()) {
      connection.health().liveness().probeAnswered(response.took());
    }
  }

  private void reportToken(Token token, ProbeResponse<?> response) {
    if (TokenRejection.isTokenRejected(response.code())) {
      credentials.refused(token, connection.member(), connection.health().isL7LoadBalancer());
    } else if (response.result() == ProbeResult.ANSWERED) {
      token.acceptedBy(connection.member());
    } else if (response.result() == ProbeResult.TIMED_OUT) {
      connection.suspectToken(token);
    }
  }
}
