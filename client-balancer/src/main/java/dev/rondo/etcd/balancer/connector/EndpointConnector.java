package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.cluster.ClusterAdmission;
import dev.rondo.etcd.balancer.cluster.ClusterIdMismatchException;
import dev.rondo.etcd.balancer.cluster.ConnectedMember;
import dev.rondo.etcd.balancer.connector.ConnectAttempt.ConnectGoal;
import dev.rondo.etcd.balancer.connector.ConnectorPhase.BackingOff;
import dev.rondo.etcd.balancer.connector.ConnectorPhase.ConnectPause;
import dev.rondo.etcd.balancer.connector.ConnectorPhase.Connecting;
import dev.rondo.etcd.balancer.connector.ConnectorPhase.Outdated;
import dev.rondo.etcd.balancer.connector.ConnectorPhase.Replacing;
import dev.rondo.etcd.balancer.connector.ConnectorPhase.Resting;
import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.monitor.MonitoredConnection;
import dev.rondo.etcd.balancer.probe.MemberReport;
import dev.rondo.etcd.balancer.transport.FailureReason;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides when to connect to one endpoint. A {@link ConnectAttempt} makes the first connection of
 * its {@link EndpointPool}, or one that replaces all others. The next attempt starts immediately
 * after the last member was disconnected or became unresponsive, and after a {@linkplain
 * #MAX_BACKOFF backoff} if the endpoint could not be reached.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #connectorStatus}.
 */
public final class EndpointConnector
    implements ConnectAttempt.Owner, EndpointPool.PoolListener, ClusterAdmission.Connector {
  private static final Logger log = ConnectionLog.get();

  /**
   * The maximum delay after failed attempts at a member that is needed, of which there are then no
   * more than three per second. gRPC's own backoff of 1 s to 2 minutes is too long for a cluster
   * that is available again.
   */
  static final Duration MAX_BACKOFF = Duration.ofMillis(500);

  /**
   * The delay after a failed replacement. It may be long because the current connection still
   * works.
   */
  private static final Duration REPLACEMENT_RETRY_DELAY = Duration.ofSeconds(5);

  private static final Status REPLACED =
      Status.UNAVAILABLE.withDescription("the connection was replaced by one with new credentials");
  private static final Status REMOVED =
      Status.CANCELLED.withDescription("the endpoint was removed from the endpoint list");

  private final Endpoint endpoint;
  private final BalancerContext context;
  private final Scheduler scheduler;
  private final EndpointPool pool;
  private final SchemeProbe schemeProbe;
  private final Backoff backoff;

  private ConnectorPhase phase = Resting.NEW;
  private @Nullable ConnectFailure lastFailure; // since the last successful attempt
  private @Nullable CredentialBundle retriedWithJdk; // so that this happens once
  private long connectedUntil; // the last disconnect, or the beginning
  private volatile ConnectorStatus connectorStatus;

  public EndpointConnector(Endpoint endpoint, BalancerContext context) {
    ChannelContext channel = context.channel();
    this.scheduler = context.scheduler();
    this.endpoint = endpoint;
    this.context = context;
    this.pool = new EndpointPool(endpoint, context, this);
    this.schemeProbe =
        new SchemeProbe(endpoint, channel.hosts(), scheduler, channel.blockingExecutor());
    this.backoff = new Backoff(scheduler, MAX_BACKOFF);
    this.connectedUntil = scheduler.nanoTime();
    this.connectorStatus =
        new ConnectorStatus(
            endpoint,
            State.CONNECTING,
            scheduler.now(),
            Optional.empty(),
            Optional.empty(),
            List.of());
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  public ConnectorStatus connectorStatus() {
    return connectorStatus;
  }

  public EndpointPool pool() {
    return pool;
  }

  @Override
  public boolean isConnected() {
    return pool.isConnected();
  }

  @Override
  public boolean mayHaveLeader() {
    return pool.members().stream()
        .anyMatch(member -> !member.connection().health().isLastWordLeaderless());
  }

  /** Returns whether the last attempt has failed for a reason that waiting does not mend. */
  public boolean isMisconfigured() {
    boolean waitsForHosts = context.channel().settings().dropIn() != null;
    return lastFailure != null
        && lastFailure.kind().isMisconfiguration()
        && !(waitsForHosts && lastFailure.kind() == FailureKind.UNKNOWN_HOST);
  }

  @Override
  public Optional<ClusterIdMismatchException> rejection() {
    return !isConnected()
            && lastFailure != null
            && lastFailure.status().getCause() instanceof ClusterIdMismatchException mismatch
        ? Optional.of(mismatch)
        : Optional.empty();
  }

  @Override
  public void connect() {
    replace(() -> {});
  }

  @Override
  public void retryNow() {
    if (connectorStatus.state() == State.DISCONNECTED) {
      connect();
    }
  }

  /** Ends a long backoff, because a call needs this endpoint. */
  public void retryIfOverdue() {
    if (phase instanceof BackingOff waiting
        && scheduler.since(waiting.pause().start()).compareTo(MAX_BACKOFF) > 0) {
      connect();
      context.onChange().run();
    }
  }

  /**
   * Replaces the connections, or the attempt in flight, with one that uses the current credentials.
   * The search then finds the other members again.
   *
   * @param then runs once the replacement has succeeded or failed; immediately if the endpoint is
   *     not connected
   */
  void replace(Runnable then) {
    if (!isConnected()) {
      context.synchronization().execute(then);
    }
    if (phase != Resting.CLOSED) {
      stopTrying(REPLACED);
      ConnectAttempt attempt = newAttempt();
      enter(isConnected() ? new Replacing(attempt, then) : new Connecting(attempt));
      attempt.start();
    }
  }

  /** If all connections of the last attempt have hung, more of them would only add to the load. */
  private ConnectAttempt newAttempt() {
    boolean hasHung = lastFailure != null && lastFailure.kind() == FailureKind.UNRESPONSIVE;
    int limit = context.channel().settings().maxConnectionsPerEndpoint();
    boolean mayRepeat = context.search().mayHideMembers() && !hasHung;
    return new ConnectAttempt(pool, ConnectGoal.SOLE_CONNECTION, this, mayRepeat ? limit : 1);
  }

  private void stopTrying(Status why) {
    Timer.stop(phase.retry());
    ConnectAttempt attempt = phase.attempt();
    if (attempt != null) {
      attempt.cancel(why);
    }
  }

  @Override
  public void connected(MonitoredConnection made, @Nullable MemberReport report) {
    List<ConnectedMember> before = pool.clear(REPLACED);
    context.admission().attemptEnded(endpoint);
    lastFailure = null;
    backoff.reset();
    ConnectedMember member = pool.add(made, report);
    enter(Resting.CONNECTED);
    if (report != null) {
      context.leaders().reportReceived(report);
    }
    if (before.isEmpty()) {
      context.channel().listener().onEvent(new ConnectionEvent.Connected(endpoint));
    }
    // before retire(): evicted streams must find the new connection
    context.onChange().run();
    before.forEach(old -> old.connection().retire(REPLACED));
    member.greet();
  }

  @Override
  public void failed(ConnectFailure reason) {
    CredentialBundle credentials = context.channel().credentials().get();
    if (credentials != retriedWithJdk && credentials.fallBackToJdk(reason.status())) {
      retriedWithJdk = credentials;
      connect();
      return;
    }
    context.admission().attemptEnded(endpoint);
    ConnectFailure why =
        new ConnectFailure(reason.kind(), credentials.explain(reason.status(), scheduler.now()));
    if (isConnected()) {
      keepCurrent(why);
      return;
    }
    disconnected(withScheme(why));
    // All clients lose a member at once, and there is no hurry while others serve.
    boolean canWait = context.members().get().count() > 1;
    Duration delay = canWait ? backoff.longest() : backoff.next();
    // an attempt at a silent member takes seconds by itself
    Duration down =
        why.kind() == FailureKind.UNRESPONSIVE ? Duration.ZERO : scheduler.since(connectedUntil);
    backOff(delay, new ConnectPause(scheduler.nanoTime(), down, context.servingVoters()));
    context.onChange().run();
  }

  private void backOff(Duration step, ConnectPause pause) {
    enter(new BackingOff(context.timers().schedule(() -> stepEnded(pause), step), pause));
  }

  /** A long pause has short steps, so that the loss of another member ends it. */
  private void stepEnded(ConnectPause pause) {
    Duration step = backoff.longest();
    if (pause.mayLast(scheduler.since(pause.start()).plus(step), context.servingVoters())) {
      backOff(step, pause);
    } else {
      connect();
    }
  }

  /**
   * A server that was never reached, and closes connections at once, may expect the other scheme.
   */
  private ConnectFailure withScheme(ConnectFailure why) {
    boolean isDirectTcp =
        !endpoint.scheme().isSocketFile() && context.channel().settings().proxy() == null;
    boolean isSuspected =
        isDirectTcp
            && !context.cluster().wasReached()
            && FailureReason.isClosedWithoutResponse(why.status());
    return isSuspected && schemeProbe.isSchemeWrong()
        ? ConnectFailure.of(
            FailureKind.WRONG_SCHEME, "the server expects " + FailureReason.otherScheme(endpoint))
        : why;
  }

  /** Keeps the current connections because they could not be replaced. */
  private void keepCurrent(ConnectFailure why) {
    String reason = FailureReason.of(why.status());
    if (lastFailure == null || !FailureReason.of(lastFailure.status()).equals(reason)) {
      log.warn(
          "cannot connect to {} with the new credentials, so the current connection is kept: {}",
          endpoint,
          reason);
    }
    lastFailure = why;
    enter(new Outdated(context.timers().schedule(this::connect, REPLACEMENT_RETRY_DELAY)));
  }

  @Override
  public void onMembersChanged() {
    publishStatus();
  }

  /** Goes on with the attempt of a replacement, or starts one. */
  @Override
  public void onLastMemberLost(@Nullable MemberReport report, ConnectFailure why) {
    ConnectAttempt started = phase.attempt();
    ConnectAttempt attempt = started == null ? newAttempt() : started;
    Timer.stop(phase.retry());
    connectedUntil = scheduler.nanoTime();
    disconnected(why);
    enter(new Connecting(attempt));
    context.leaders().memberDisconnected(report);
    // before attempts are evicted: their retries must find the other endpoints
    context.onChange().run();
    if (started == null) {
      attempt.start();
    }
  }

  /**
   * Reports a disconnect, or a failed attempt if its error code differs from that of the last one.
   * Descriptions are not compared, because they may alternate between attempts.
   */
  private void disconnected(ConnectFailure why) {
    EndpointFailure now = why.describe(endpoint);
    boolean isNews =
        connectorStatus.state() == State.CONNECTED
            || connectorStatus.description().filter(last -> last.code() == now.code()).isEmpty();
    lastFailure = why;
    if (isNews) {
      if (now.code() == Code.CLUSTER_ID_MISMATCH) {
        log.warn("{} is not used: {}", endpoint, now.reason());
      }
      context.channel().listener().onEvent(new ConnectionEvent.Disconnected(endpoint, now));
    }
  }

  /** Stops connecting. Attempts in flight may complete, except for streams, which are evicted. */
  public void close() {
    stopTrying(REMOVED);
    List<ConnectedMember> last = pool.clear(REMOVED);
    leavePhase();
    phase = Resting.CLOSED; // the status stays, for callers that ask why their calls have failed
    last.forEach(member -> member.connection().retire(REMOVED));
  }

  private void enter(ConnectorPhase next) {
    leavePhase();
    phase = next;
    publishStatus();
  }

  private void leavePhase() {
    if (phase instanceof Replacing replacing) {
      context.synchronization().execute(replacing.then()); // runs after the current task
    }
  }

  private void publishStatus() {
    State state = state();
    ConnectorStatus before = connectorStatus;
    Optional<ConnectFailure> failure = Optional.ofNullable(lastFailure);
    connectorStatus =
        new ConnectorStatus(
            endpoint,
            state,
            state == before.state() ? before.since() : scheduler.now(),
            failure,
            failure.map(why -> why.describe(endpoint)),
            pool.members());
  }

  private State state() {
    if (isConnected()) {
      return State.CONNECTED;
    }
    return phase instanceof BackingOff && !isStillAwaited() ? State.DISCONNECTED : State.CONNECTING;
  }

  /** Returns whether the member is only silent, and has not used up the connection's patience. */
  private boolean isStillAwaited() {
    DropInSettings dropIn = context.channel().settings().dropIn();
    return dropIn != null
        && lastFailure != null
        && lastFailure.kind() == FailureKind.UNRESPONSIVE
        && scheduler.since(connectedUntil).compareTo(dropIn.patience()) < 0;
  }
}
