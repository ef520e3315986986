package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.latency.TimedProbe;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.MemberProbe;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the balancer's probes to members. Thread-safe. The scheduler makes the calls, because the
 * application's interceptors must not run in gRPC's synchronization context.
 */
public final class MemberProbes {
  private static final Rpc<RangeRequest, RangeResponse> QUORUM_READ =
      Rpcs.Kv.GET.named("quorum probe");

  /** A request that etcd serves alone and for anybody, because it names no key. */
  private static final TxnRequest EMPTY_TXN = TxnRequest.getDefaultInstance();

  private static final Duration ROUND_TRIP_TIMEOUT = Duration.ofSeconds(1);

  /** A probe that fails later than this has waited in vain. */
  private static final Duration LONG_WAIT = Duration.ofMillis(500);

  /** The codes with which etcd refuses requests without a login. */
  private static final Set<Status.Code> AUTH_REFUSALS =
      Set.of(
          Status.Code.INVALID_ARGUMENT, Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);

  private final Scheduler scheduler;
  private final ProbeCredentials credentials;
  private volatile @Nullable Channel channel;

  public MemberProbes(Scheduler scheduler, ProbeCredentials credentials) {
    this.scheduler = scheduler;
    this.credentials = credentials;
  }

  /** Sets the channel for the probes. Must be called before the first probe. */
  public void setChannel(Channel channel) {
    this.channel = channel;
  }

  /**
   * Requests the status of the member. Every etcd responds, with or without a leader or a vote. But
   * with authentication enabled, newer versions reveal only their identity without a token; {@link
   * #statusWithToken} may return the rest.
   *
   * @param then receives the report, or null, and the status of the call
   */
  public void status(
      EndpointConnection connection,
      Duration limit,
      BiConsumer<@Nullable MemberReport, Status> then) {
    if (credentials.mayNameUnknownUser()) {
      identity(connection, limit, then);
      return;
    }
    status(
        connection,
        null,
        limit,
        (said, status) -> {
          if (said == null && isAuthRefusal(status)) {
            identity(connection, limit, then);
          } else {
            then.accept(said, status);
          }
        });
  }

  /**
   * As {@link #status}, with the token of the connection's user, if there is one. A member that
   * lags behind responds only once it has received the token, so a timeout does not mean that it is
   * unresponsive.
   *
   * @param then receives the report, or null if there is no token or the member does not report to
   *     this user
   */
  public void statusWithToken(
      EndpointConnection connection, Duration limit, Consumer<@Nullable MemberReport> then) {
    Token token = credentials.tokenFor(connection.endpoint());
    if (token == null) {
      then.accept(null);
      return;
    }
    Duration wait = token.timeToReach(connection.endpoint());
    if (wait.isZero()) {
      status(connection, token, limit, (said, status) -> then.accept(said));
    } else {
      scheduler.after(wait, () -> statusWithToken(connection, limit, then));
    }
  }

  private void status(
      EndpointConnection connection,
      @Nullable Token token,
      Duration limit,
      BiConsumer<@Nullable MemberReport, Status> then) {
    send(
        connection,
        MaintenanceGrpc.getStatusMethod(),
        StatusRequest.getDefaultInstance(),
        token,
        limit,
        (answer, status) -> then.accept(answer == null ? null : MemberReport.of(answer), status));
  }

  /** Requests the IDs of the cluster and of the member, which the header of any response has. */
  private void identity(
      EndpointConnection connection,
      Duration limit,
      BiConsumer<@Nullable MemberReport, Status> then) {
    send(
        connection,
        KVGrpc.getTxnMethod(),
        EMPTY_TXN,
        null,
        limit,
        (answer, status) -> then.accept(identity(answer, status), status));
  }

  private static @Nullable MemberReport identity(@Nullable TxnResponse answer, Status status) {
    if (answer != null) {
      return MemberReport.of(answer.getHeader());
    }
    return code(status) == Code.NOT_SUPPORTED_FOR_LEARNER ? MemberReport.OF_LEARNER : null;
  }

  /** Sends a {@link HealthCheck}, and runs {@code onServing} if it succeeds. */
  public void health(EndpointConnection connection, Duration limit, Runnable onServing) {
    send(
        connection,
        HealthCheck.METHOD,
        HealthCheck.WHOLE_SERVER,
        null,
        limit,
        (answer, status) -> {
          if (HealthCheck.SERVING.equals(answer)) {
            onServing.run();
          }
        });
  }

  /**
   * Checks whether the member has a leader with a quorum, with a linearizable read. etcd refuses a
   * user without permission only after it has contacted the leader, so that refusal confirms the
   * quorum as well. Others do not: a learner, or a member that is starting, sends them by itself.
   */
  public void quorum(EndpointConnection connection, Consumer<ProbeResult> then) {
    boolean needsToken = credentials.mayNameUnknownUser();
    Token token = needsToken ? credentials.tokenFor(connection.endpoint()) : null;
    if (needsToken && token == null) {
      long now = scheduler.nanoTime();
      connection.latency(ReadPath.QUORUM).newProbe(now).ended(now, ProbeResult.REFUSED);
      then.accept(ProbeResult.REFUSED);
      return;
    }
    timed(
        connection, ReadPath.QUORUM, QUORUM_READ, Rpcs.Kv.EMPTY_READ, token, answer -> true, then);
  }

  /**
   * Measures the round trip to the member with a status request, or with its refusal without a
   * login. A member that sees no leader counts as refusing: its data gets older and older.
   */
  public void roundTrip(EndpointConnection connection) {
    if (credentials.mayNameUnknownUser()) {
      timed(connection, ReadPath.LOCAL, Rpcs.Kv.TXN, EMPTY_TXN, null, answer -> true, result -> {});
      return;
    }
    timed(
        connection,
        ReadPath.LOCAL,
        Rpcs.Maintenance.STATUS,
        StatusRequest.getDefaultInstance(),
        null,
        answer -> answer.getRaftTerm() == 0 || answer.getLeader() != 0,
        result -> {});
  }

  /** Sends a probe, and records its time. Called in gRPC's synchronization context. */
  private <Q, R> void timed(
      EndpointConnection connection,
      ReadPath path,
      Rpc<Q, R> rpc,
      Q request,
      @Nullable Token token,
      Predicate<R> isServed,
      Consumer<ProbeResult> then) {
    Duration limit =
        path == ReadPath.QUORUM ? connection.quorum().probeTimeout() : ROUND_TRIP_TIMEOUT;
    TimedProbe probe = connection.latency(path).newProbe(scheduler.nanoTime());
    scheduler.execute(
        () -> {
          long start = scheduler.nanoTime();
          probe.sent(start);
          sendNow(
              connection,
              rpc.method(),
              request,
              rpc.headers(),
              token,
              limit,
              (answer, status) -> {
                boolean hasWaited = scheduler.since(start).compareTo(LONG_WAIT) >= 0;
                ProbeResult result =
                    result(answer != null && isServed.test(answer), status, hasWaited);
                probe.ended(scheduler.nanoTime(), result);
                then.accept(result);
              });
        });
  }

  /**
   * The timer of a server or a proxy may end a probe before ours does, with a reset of the stream
   * or an error of its own. So a failure after a long wait is a timeout, unless it has news of the
   * leader.
   */
  private static ProbeResult result(boolean isServed, Status status, boolean hasWaited) {
    if (isServed || isAuthRefusal(status)) {
      return ProbeResult.ANSWERED;
    }
    return switch (code(status)) {
      case DEADLINE_EXCEEDED, SERVER_DEADLINE_EXCEEDED -> ProbeResult.TIMED_OUT;
      case NO_LEADER, LEADER_CHANGED -> ProbeResult.REFUSED;
      default -> hasWaited && !status.isOk() ? ProbeResult.TIMED_OUT : ProbeResult.REFUSED;
    };
  }

  private static boolean isAuthRefusal(Status status) {
    return AUTH_REFUSALS.contains(status.getCode()) || code(status) == Code.USER_NOT_FOUND;
  }

  private static Code code(Status status) {
    return Code.of(status.getCode().value(), status.getDescription());
  }

  private <Q, R> void send(
      EndpointConnection connection,
      MethodDescriptor<Q, R> method,
      Q request,
      @Nullable Token token,
      Duration limit,
      BiConsumer<@Nullable R, Status> then) {
    scheduler.execute(
        () -> sendNow(connection, method, request, new Metadata(), token, limit, then));
  }

  private <Q, R> void sendNow(
      EndpointConnection connection,
      MethodDescriptor<Q, R> method,
      Q request,
      Metadata headers,
      @Nullable Token token,
      Duration limit,
      BiConsumer<@Nullable R, Status> then) {
    if (scheduler.isClosed()) {
      then.accept(null, Status.CANCELLED.withDescription("the client was closed"));
      return;
    }
    if (token != null) {
      token.addTo(headers);
    }
    MemberProbe.send(
        Objects.requireNonNull(channel),
        connection,
        method,
        request,
        headers,
        scheduler.deadline(limit.toNanos()),
        (answer, status) -> {
          if (token != null && !status.isOk() && TokenRefusal.isTokenRefused(code(status))) {
            credentials.refused(token, connection.endpoint());
          }
          then.accept(answer, status);
        });
  }
}
