package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.latency.TimedProbe;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.MemberProbe;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.Channel;
import io.grpc.Deadline;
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

  /** A watch that etcd refuses without a login. */
  private static final WatchRequest REJECTED_WATCH =
      WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder().setKey(Rpcs.Kv.EMPTY_READ.getKey()))
          .build();

  /** The codes with which etcd refuses requests without a login. */
  private static final Set<Status.Code> AUTH_REFUSALS =
      Set.of(
          Status.Code.INVALID_ARGUMENT, Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);

  private final Scheduler scheduler;
  private final Consumer<Metadata> addToken;
  private volatile @Nullable Channel channel;

  /**
   * Creates the probes.
   *
   * @param addToken adds the token of the connection's user to headers, if there is one
   */
  public MemberProbes(Scheduler scheduler, Consumer<Metadata> addToken) {
    this.scheduler = scheduler;
    this.addToken = addToken;
  }

  /** Sets the channel for the probes. Must be called before the first probe. */
  public void setChannel(Channel channel) {
    this.channel = channel;
  }

  /**
   * Requests the status of the member. Every etcd responds from memory, with or without a leader or
   * a vote. But with authentication enabled, newer versions reveal only their identity without a
   * token; {@link #statusWithToken} may return the rest.
   *
   * @param then receives the report, or null, and the status of the call
   */
  public void status(
      EndpointConnection connection,
      Duration limit,
      BiConsumer<@Nullable MemberReport, Status> then) {
    status(
        connection,
        new Metadata(),
        limit,
        (said, status) -> {
          if (said == null && AUTH_REFUSALS.contains(status.getCode())) {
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
    Metadata headers = new Metadata();
    addToken.accept(headers);
    if (headers.keys().isEmpty()) {
      then.accept(null);
      return;
    }
    status(connection, headers, limit, (said, status) -> then.accept(said));
  }

  private void status(
      EndpointConnection connection,
      Metadata headers,
      Duration limit,
      BiConsumer<@Nullable MemberReport, Status> then) {
    send(
        connection,
        MaintenanceGrpc.getStatusMethod(),
        StatusRequest.getDefaultInstance(),
        headers,
        limit,
        (answer, status) -> then.accept(answer == null ? null : MemberReport.of(answer), status));
  }

  /**
   * Requests the identity of the member with a watch that it refuses: the header of etcd's refusal
   * contains the IDs of the cluster and of the member.
   */
  private void identity(
      EndpointConnection connection,
      Duration limit,
      BiConsumer<@Nullable MemberReport, Status> then) {
    send(
        connection,
        WatchGrpc.getWatchMethod(),
        REJECTED_WATCH,
        new Metadata(),
        limit,
        (answer, status) -> then.accept(identity(answer, status), status));
  }

  private static @Nullable MemberReport identity(@Nullable WatchResponse answer, Status status) {
    if (answer != null) {
      return MemberReport.of(answer.getHeader());
    }
    Code code = Code.of(status.getCode().value(), status.getDescription());
    return code == Code.NOT_SUPPORTED_FOR_LEARNER ? MemberReport.OF_LEARNER : null;
  }

  /**
   * Checks whether the member has a leader with a quorum, with a linearizable read. etcd refuses a
   * user without permission only after it has contacted the leader, so that refusal confirms the
   * quorum as well. Others do not: a learner, or a member that is starting, sends them by itself.
   */
  public void quorum(EndpointConnection connection, Duration limit, Consumer<ProbeResult> then) {
    timed(
        connection, ReadPath.QUORUM, QUORUM_READ, Rpcs.Kv.EMPTY_READ, limit, answer -> true, then);
  }

  /**
   * Measures the round trip to the member with a status request, or with its refusal without a
   * login. A member that sees no leader counts as refusing: its data gets older and older.
   */
  public void roundTrip(EndpointConnection connection, Duration limit) {
    timed(
        connection,
        ReadPath.LOCAL,
        Rpcs.Maintenance.STATUS,
        StatusRequest.getDefaultInstance(),
        limit,
        answer -> answer.getRaftTerm() == 0 || answer.getLeader() != 0,
        result -> {});
  }

  /** Sends a probe, and records its time. Called in gRPC's synchronization context. */
  private <Q, R> void timed(
      EndpointConnection connection,
      ReadPath path,
      Rpc<Q, R> rpc,
      Q request,
      Duration limit,
      Predicate<R> isServed,
      Consumer<ProbeResult> then) {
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
              limit,
              (answer, status) -> {
                boolean hasWaited = scheduler.since(start).compareTo(limit.dividedBy(2)) >= 0;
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
    if (isServed || AUTH_REFUSALS.contains(status.getCode())) {
      return ProbeResult.ANSWERED;
    }
    return switch (Code.of(status.getCode().value(), status.getDescription())) {
      case DEADLINE_EXCEEDED, SERVER_DEADLINE_EXCEEDED -> ProbeResult.TIMED_OUT;
      case NO_LEADER, LEADER_CHANGED -> ProbeResult.REFUSED;
      default -> hasWaited && !status.isOk() ? ProbeResult.TIMED_OUT : ProbeResult.REFUSED;
    };
  }

  private <Q, R> void send(
      EndpointConnection connection,
      MethodDescriptor<Q, R> method,
      Q request,
      Metadata headers,
      Duration limit,
      BiConsumer<@Nullable R, Status> then) {
    scheduler.execute(() -> sendNow(connection, method, request, headers, limit, then));
  }

  private <Q, R> void sendNow(
      EndpointConnection connection,
      MethodDescriptor<Q, R> method,
      Q request,
      Metadata headers,
      Duration limit,
      BiConsumer<@Nullable R, Status> then) {
    if (scheduler.isClosed()) {
      then.accept(null, Status.CANCELLED.withDescription("the client was closed"));
    } else {
      Deadline deadline = scheduler.deadline(limit.toNanos());
      MemberProbe.send(
          Objects.requireNonNull(channel), connection, method, request, headers, deadline, then);
    }
  }
}
