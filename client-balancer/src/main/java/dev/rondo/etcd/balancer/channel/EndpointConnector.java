package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one endpoint connected. A {@link ConnectAttempt} makes each connection, including one that
 * replaces another. The next attempt starts immediately after the endpoint was disconnected or
 * became unresponsive, and after a {@linkplain #MAX_BACKOFF backoff} if it could not be reached.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #connectorStatus}.
 */
final class EndpointConnector {
  private static final Logger log = ConnectionLog.get();

  /**
   * The maximum delay after failed attempts, of which there are then no more than three per second.
   * gRPC's own backoff of 1 s to 2 minutes is too long for a cluster that is available again.
   */
  static final Duration MAX_BACKOFF = Duration.ofMillis(500);

  /** The interval at which a learner is probed, to detect its promotion to a voter. */
  private static final Duration LEARNER_PROBE_INTERVAL = Duration.ofSeconds(1);

  /**
   * The delay after a failed replacement. It may be long because the current connection still
   * works.
   */
  private static final Duration REPLACEMENT_RETRY_DELAY = Duration.ofSeconds(5);

  /** How long it counts that a member saw no leader. Calls that wait for one ask more often. */
  private static final long LEADERLESS_NANOS = Duration.ofSeconds(3).toNanos();

  private static final Status REPLACED =
      Status.UNAVAILABLE.withDescription("the connection was replaced by one with new credentials");
  private static final Status UNRESPONSIVE =
      Status.UNAVAILABLE.withDescription("unresponsive: no response to a probe");

  /** The status of the endpoint, as one immutable value for readers on other threads. */
  record ConnectorStatus(
      State state,
      Instant since,
      Optional<EndpointFailure> lastFailure,
      @Nullable EndpointConnection connection,
      @Nullable MemberReport report) {}

  private final Endpoint endpoint;
  private final BalancerContext context;
  private final EndpointBalancer balancer;
  private final SchemeProbe schemeProbe;
  private final Backoff backoff;
  private final Scheduler scheduler;
  private @Nullable EndpointConnection connection; // null while the endpoint is not connected
  private @Nullable MemberReport report; // of the connected member
  private @Nullable ConnectAttempt attempt; // the one in flight
  private @Nullable Timer retry; // starts the next attempt
  private @Nullable Status lastFailure; // since the last successful attempt
  private Runnable onReplaced = () -> {};
  private long connectedUntil; // the last disconnect, or the beginning
  private boolean isPromotionWatched;
  private boolean isProbedWithToken; // such a probe is in flight
  private volatile long leaderlessUntil;
  private volatile ConnectorStatus connectorStatus;

  EndpointConnector(Endpoint endpoint, BalancerContext context, EndpointBalancer balancer) {
    this.endpoint = endpoint;
    this.context = context;
    this.balancer = balancer;
    this.schemeProbe = new SchemeProbe(endpoint, context.channel());
    this.scheduler = context.scheduler();
    this.backoff = new Backoff(scheduler, MAX_BACKOFF);
    this.connectedUntil = scheduler.nanoTime();
    this.leaderlessUntil = connectedUntil;
    this.connectorStatus =
        new ConnectorStatus(State.CONNECTING, scheduler.now(), Optional.empty(), null, null);
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /** Returns the current status. Called on any thread. */
  ConnectorStatus connectorStatus() {
    return connectorStatus;
  }

  boolean isConnected() {
    return connection != null;
  }

  /** Returns whether the member is a voter; true if that is unknown. */
  boolean isVoter() {
    MemberReport said = report;
    return said == null || !said.isLearner();
  }

  /** Returns the last report of the member; null if it is not connected or does not report. */
  @Nullable MemberReport report() {
    return report;
  }

  /**
   * Returns why the endpoint cannot be reached; null in any state but {@link State#DISCONNECTED}.
   */
  @Nullable Status failure() {
    return connectorStatus.state() == State.DISCONNECTED ? lastFailure : null;
  }

  /** Returns whether the last attempt has failed for a reason that waiting does not mend. */
  boolean isMisconfigured() {
    boolean waitsForHosts = context.channel().settings().dropIn() != null;
    return connectorStatus
        .lastFailure()
        .filter(FailureKind::isMisconfiguration)
        .filter(failure -> !waitsForHosts || !FailureKind.UNKNOWN_HOST.matches(failure))
        .isPresent();
  }

  /** Returns whether the member has lately said that it sees no leader. Called on any thread. */
  boolean isLeaderless() {
    return scheduler.nanoTime() - leaderlessUntil < 0;
  }

  private void setLeaderless(boolean isLeaderless) {
    leaderlessUntil = scheduler.nanoTime() + (isLeaderless ? LEADERLESS_NANOS : 0);
  }

  private void setReport(@Nullable MemberReport said) {
    report = said;
    if (said != null && said.hasLeaderInfo()) {
      setLeaderless(said.leaderId() == 0);
    }
  }

  /** Returns the connection for attempts. Only called while the endpoint is connected. */
  EndpointConnection connection() {
    return Objects.requireNonNull(connection);
  }

  /** Starts an attempt to connect, and cancels the one in flight. */
  void connect() {
    stopTrying(REPLACED);
    if (connection == null) {
      setState(State.CONNECTING);
    }
    ConnectAttempt next = new ConnectAttempt(this, context);
    attempt = next;
    next.start();
  }

  /** Ends the backoff, if the endpoint could not be reached. */
  void retryNow() {
    if (connectorStatus.state() == State.DISCONNECTED) {
      connect();
    }
  }

  private void stopTrying(Status why) {
    Timer.stop(retry);
    retry = null;
    if (attempt != null) {
      attempt.cancel(why);
      attempt = null;
    }
  }

  /** Returns whether the last attempt reached a member of this cluster and rejected it. */
  boolean hasRefused(long clusterId) {
    return connection == null
        && lastFailure != null
        && lastFailure.getCause() instanceof ClusterIdMismatchException other
        && other.clusterId() == clusterId;
  }

  /** Uses the connection that the attempt has made. */
  void connected(EndpointConnection made, @Nullable MemberReport said) {
    EndpointConnection before = connection;
    attemptEnded();
    context.cluster().reached();
    connection = made;
    setReport(said);
    lastFailure = null;
    backoff.reset();
    setState(State.CONNECTED);
    if (said != null) {
      balancer.reportReceived(said);
      watchPromotion();
    }
    if (before == null) {
      context.channel().listener().onEvent(new ConnectionEvent.Connected(endpoint));
    }
    balancer.changed(); // before drain(): evicted streams must find the new connection
    if (before != null) {
      before.drain(REPLACED);
    }
    replaced();
    isProbedWithToken = false; // a probe in flight uses the old connection
    probeWithToken();
    probe(); // the first probe of a JVM loads classes, and does not show the distance of the member
  }

  /** Handles a failed attempt. */
  void failed(Status reason) {
    attemptEnded();
    Status why = context.channel().credentials().get().explain(reason, scheduler.now());
    if (connection != null) {
      keepCurrent(why);
      return;
    }
    disconnected(context.cluster().wasReached() ? why : schemeProbe.explain(why), false);
    setState(isStillAwaited(why) ? State.CONNECTING : State.DISCONNECTED);
    retry = context.timers().schedule(this::connect, backoff.next());
    balancer.changed();
  }

  /** Returns whether the member is only silent, and has not used up the connection's patience. */
  private boolean isStillAwaited(Status why) {
    DropInSettings dropIn = context.channel().settings().dropIn();
    return dropIn != null
        && FailureKind.UNRESPONSIVE.matches(FailureReason.failure(endpoint, why))
        && scheduler.nanoTime() - connectedUntil < dropIn.patience().toNanos();
  }

  private void attemptEnded() {
    attempt = null;
    context.admission().attemptEnded(endpoint);
  }

  /** Keeps the current connection because it could not be replaced. */
  private void keepCurrent(Status why) {
    if (lastFailure == null || !FailureReason.of(lastFailure).equals(FailureReason.of(why))) {
      log.warn(
          "cannot connect to {} with the new credentials, so the current connection is kept: {}",
          endpoint,
          FailureReason.of(why));
    }
    lastFailure = why;
    setState(State.CONNECTED);
    retry = context.timers().schedule(this::connect, REPLACEMENT_RETRY_DELAY);
    replaced();
  }

  /**
   * Handles a connection that is closed, or that the server is about to close (GOAWAY). Calls in
   * flight may complete on it.
   */
  void lost(EndpointConnection gone) {
    if (gone == connection) {
      disconnect(AddressAttempt.CONNECTION_LOST);
      gone.drain(AddressAttempt.CONNECTION_LOST);
    } else {
      gone.close();
    }
  }

  /** Disconnects an unresponsive endpoint and evicts the attempts on its connection. */
  void unresponsive(EndpointConnection gone) {
    if (gone == connection) {
      disconnect(UNRESPONSIVE);
    }
    gone.evictAll(UNRESPONSIVE);
  }

  /** Lets attempts start that have waited for a stream. Called on any thread. */
  void streamFreed() {
    balancer.pickAgain();
  }

  private void disconnect(Status why) {
    MemberReport said = report;
    connection = null;
    connectedUntil = scheduler.nanoTime();
    report = null;
    disconnected(why, true);
    setState(State.CONNECTING);
    balancer.memberDisconnected(said);
    balancer.changed(); // before attempts are evicted: their retries must find the other endpoints
    if (attempt == null) {
      connect();
    }
    replaced();
  }

  /**
   * Reports a disconnect, or a failed attempt if its error code differs from that of the last one.
   * Descriptions are not compared, because they may alternate between attempts.
   */
  private void disconnected(Status why, boolean wasConnected) {
    EndpointFailure now = FailureReason.failure(endpoint, why);
    boolean isNews =
        wasConnected
            || lastFailure == null
            || FailureReason.failure(endpoint, lastFailure).code() != now.code();
    lastFailure = why;
    if (isNews) {
      if (now.code() == Code.CLUSTER_ID_MISMATCH) {
        log.warn("{} is not used: {}", endpoint, now.reason());
      }
      context.channel().listener().onEvent(new ConnectionEvent.Disconnected(endpoint, now));
    }
  }

  /**
   * Replaces the connection, or the attempt in flight, with one that uses the current credentials.
   *
   * @param then runs once the replacement has succeeded or failed; immediately if the endpoint is
   *     not connected
   */
  void replace(Runnable then) {
    replaced();
    onReplaced = then;
    connect();
    if (connection == null) {
      replaced();
    }
  }

  private void replaced() {
    Runnable then = onReplaced;
    onReplaced = () -> {};
    context.synchronization().execute(then); // runs after the current task
  }

  /** Requests the status of the member, unless such a probe is in flight. */
  void probe() {
    if (connection != null) {
      probe(connection);
    }
  }

  /** Likewise, over the current connection or an earlier one. */
  void probe(EndpointConnection asked) {
    if (asked.tryStartProbe()) {
      long start = scheduler.nanoTime();
      context
          .probes()
          .status(
              asked,
              context.channel().settings().liveness().maxProbeTimeout(),
              (said, status) -> {
                Duration took = scheduler.since(start);
                context.synchronization().execute(() -> probeCompleted(asked, said, took));
              });
    }
  }

  private void probeCompleted(
      EndpointConnection asked, @Nullable MemberReport said, Duration took) {
    asked.probeCompleted(said == null ? null : took);
    reportReceived(asked, said);
    probeWithToken();
  }

  /** Handles a new token, with which a member may report its leader. */
  void tokenChanged() {
    isProbedWithToken = false;
    probeWithToken();
  }

  /** Probes with the user's token if the member does not report its leader without one. */
  private void probeWithToken() {
    EndpointConnection asked = connection;
    if (asked == null || report == null || report.hasLeaderInfo() || isProbedWithToken) {
      return;
    }
    isProbedWithToken = true;
    context
        .probes()
        .statusWithToken(
            asked,
            AddressAttempt.TIMEOUT,
            said ->
                context
                    .synchronization()
                    .execute(
                        () -> {
                          isProbedWithToken = false;
                          reportReceived(asked, said);
                        }));
  }

  private void reportReceived(EndpointConnection asked, @Nullable MemberReport said) {
    if (said == null || asked != connection) {
      return;
    }
    context.admission().check(endpoint, said, mismatch -> checked(asked, said, mismatch));
  }

  private void checked(
      EndpointConnection asked, MemberReport said, @Nullable ClusterIdMismatchException mismatch) {
    if (asked != connection) {
      return;
    }
    if (mismatch != null) { // it did not report at first, or it is a proxy with another target now
      disconnect(mismatch.toStatus());
      asked.drain(AddressAttempt.CONNECTION_LOST);
      return;
    }
    boolean isNews = !said.equals(report);
    setReport(said);
    setState(State.CONNECTED);
    balancer.reportReceived(said);
    watchPromotion();
    if (isNews) {
      balancer.changed();
    }
  }

  /**
   * Handles a refusal by the member. If it contradicts the last report, the member is probed again:
   * a leader that is disconnected from its peers stays connected to us, and nothing else reveals
   * that.
   */
  void refused(Code code) {
    if (code == Code.NO_LEADER) {
      setLeaderless(true);
    }
    MemberReport said = report;
    if (said != null && contradicts(code, said)) {
      probe();
    }
  }

  private static boolean contradicts(Code code, MemberReport said) {
    return switch (code) {
      case NOT_SUPPORTED_FOR_LEARNER -> !said.isLearner();
      case NO_LEADER -> said.leaderId() != 0;
      default -> false;
    };
  }

  /** Probes a learner again after a delay, because it may be promoted to a voter. */
  private void watchPromotion() {
    if (!isVoter() && !isPromotionWatched) {
      isPromotionWatched = true;
      context
          .timers()
          .schedule(
              () -> {
                isPromotionWatched = false;
                probe(); // its response leads here again
              },
              LEARNER_PROBE_INTERVAL);
    }
  }

  private void setState(State state) {
    ConnectorStatus before = connectorStatus;
    connectorStatus =
        new ConnectorStatus(
            state,
            state == before.state() ? before.since() : scheduler.now(),
            Optional.ofNullable(lastFailure).map(why -> FailureReason.failure(endpoint, why)),
            connection,
            report);
  }

  /** Stops connecting. Attempts in flight may complete, except for streams, which are evicted. */
  void close() {
    Status why =
        Status.CANCELLED.withDescription("the endpoint was removed from the endpoint list");
    stopTrying(why);
    if (connection != null) {
      connection.drain(why);
      connection = null;
    }
    replaced();
  }
}
