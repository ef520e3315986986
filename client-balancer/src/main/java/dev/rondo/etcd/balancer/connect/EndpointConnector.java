package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.connect.ConnectAttempt.ConnectGoal;
import dev.rondo.etcd.balancer.connect.ConnectorPhase.BackingOff;
import dev.rondo.etcd.balancer.connect.ConnectorPhase.Connecting;
import dev.rondo.etcd.balancer.connect.ConnectorPhase.Outdated;
import dev.rondo.etcd.balancer.connect.ConnectorPhase.ReconnectBackoff;
import dev.rondo.etcd.balancer.connect.ConnectorPhase.Replacing;
import dev.rondo.etcd.balancer.connect.ConnectorPhase.Resting;
import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.member.ClusterAdmission;
import dev.rondo.etcd.balancer.member.ClusterIdMismatchException;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import dev.rondo.etcd.balancer.member.MemberReport;
import dev.rondo.etcd.balancer.transport.FailureReason;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one endpoint connected, by deciding when to start a {@link ConnectAttempt}. A successful
 * attempt provides the first connection of the endpoint's {@link EndpointPool}, or replaces all of
 * the pool's connections after the TLS credentials have changed.
 *
 * <p>When the endpoint's last member disconnects or becomes unresponsive, the next attempt starts
 * immediately. When an attempt fails, the next one starts after a {@linkplain #MAX_BACKOFF
 * backoff}.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #connectorStatus}.
 */
public final class EndpointConnector
    implements ConnectAttempt.Owner, EndpointPool.PoolListener, ClusterAdmission.Connector {
  private static final Logger log = ConnectionLog.get();

  /**
   * The maximum backoff between connection attempts to a member that the client needs. At this
   * backoff, the client makes at most three attempts per second. gRPC's own backoff of 1 s to 2 min
   * would take too long to notice that a cluster is available again.
   *
   * <p>The backoff may be longer for a member that is not urgently needed; see {@link
   * ReconnectBackoff}.
   */
  static final Duration MAX_BACKOFF = Duration.ofMillis(500);

  /**
   * The delay before the next attempt, after connecting with new TLS credentials has failed. It can
   * be long because the old connection still works.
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
  private final KnownHost host;
  private final Consumer<LookupResult> onLookupResult;

  private ConnectorPhase phase = Resting.NEW;
  private @Nullable ConnectFailure lastFailure; // cleared when an attempt succeeds
  // Like lastFailure, but ignores attempts that have failed before their lookup had a result.
  private @Nullable ConnectFailure conclusiveFailure;
  // True if the last attempt has failed before its lookup had a result.
  private boolean awaitsLookup;
  // A failed handshake is retried with the JDK's TLS implementation only once for each bundle.
  private @Nullable CredentialBundle retriedWithJdk;
  private long connectedUntil; // the time of the last disconnect, or else of the creation
  private boolean hasUsedQuickSpares; // cleared when an attempt succeeds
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
            List.of(),
            Optional.empty());
    this.host = channel.host(endpoint);
    this.onLookupResult = result -> context.synchronization().execute(() -> lookupEnded(result));
    host.addUser(onLookupResult);
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  public ConnectorStatus connectorStatus() {
    return host.problem().map(this::statusWith).orElse(connectorStatus);
  }

  private ConnectorStatus statusWith(String dnsProblem) {
    boolean fallsBack = context.mayUseLastKnownAddresses() && !host.addresses().isEmpty();
    return connectorStatus.withDnsProblem(
        fallsBack ? dnsProblem + ", so the client uses the last known addresses" : dnsProblem);
  }

  /**
   * Handles the result of any lookup of the host. If the endpoint has to connect because of that
   * result, the new attempt uses it. With a new lookup, an attempt would only fall back again if
   * DNS is always slow.
   */
  private void lookupEnded(LookupResult result) {
    boolean wasConnected = isConnected();
    if (result.isAnswer()) {
      pool.answerReceived(result.addresses());
    }
    boolean isAwaited = awaitsLookup && phase instanceof BackingOff;
    if (isAwaited) {
      connect();
    }
    ConnectAttempt attempt = phase.attempt();
    if (attempt != null && (isAwaited || (wasConnected && !isConnected()))) {
      attempt.useLookupResult(result);
    }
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
    return pool.confirmedMembers().stream()
        .anyMatch(member -> !member.connection().health().isLeaderlessByLastReport());
  }

  /**
   * Returns whether the last attempt has failed because of a misconfiguration, which waiting will
   * not fix. For a drop-in connection, an unknown host does not count as a misconfiguration.
   */
  public boolean isMisconfigured() {
    boolean waitsForHosts = context.channel().settings().dropIn() != null;
    return lastFailure != null
        && lastFailure.kind().isMisconfiguration()
        && !(waitsForHosts && lastFailure.kind() == FailureKind.UNKNOWN_HOST);
  }

  @Override
  public Optional<ClusterIdMismatchException> rejection() {
    return !isConnected()
            && conclusiveFailure != null
            && conclusiveFailure.status().getCause() instanceof ClusterIdMismatchException mismatch
            && !mismatch.isAtLastKnownAddress()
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

  /**
   * Reconnects immediately if the backoff has already lasted longer than {@link #MAX_BACKOFF}.
   * Called when a call needs a specific member or endpoint that is not connected.
   */
  public void retryIfOverdue() {
    if (phase instanceof BackingOff waiting
        && scheduler.since(waiting.pause().start()).compareTo(MAX_BACKOFF) > 0) {
      connect();
      context.onChange().run();
    }
  }

  /**
   * Starts a connection attempt with the current TLS credentials, and cancels any attempt in
   * flight. If the new attempt succeeds, its connection replaces all of the endpoint's connections.
   * {@code MemberSearch} then finds the other members behind the endpoint again.
   *
   * @param then runs once the replacement has succeeded or failed, or right away if the endpoint is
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

  /**
   * Creates the next attempt. It may open parallel connections to an unresponsive address if that
   * address may lead to several members. If the previous attempt has timed out, the members may all
   * be overloaded, so only one more attempt in this outage gets a few spare connections.
   */
  private ConnectAttempt newAttempt() {
    boolean hasHung = lastFailure != null && lastFailure.kind() == FailureKind.UNRESPONSIVE;
    ConnectionSettings settings = context.channel().settings();
    boolean mayHideMembers = context.search().mayHideMembers();
    int maxPerAddress = mayHideMembers && !hasHung ? settings.maxConnectionsPerEndpoint() : 1;
    var attempt = new ConnectAttempt(pool, ConnectGoal.SOLE_CONNECTION, this, maxPerAddress);
    boolean hasQuickSpares =
        hasHung && !hasUsedQuickSpares && mayHideMembers && pool.addresses().hasOneAddress();
    hasUsedQuickSpares |= hasQuickSpares;
    boolean isTimeoutLong =
        settings.connectTimeout().compareTo(ConnectionSettings.DEFAULT_CONNECT_TIMEOUT) > 0;
    if (hasQuickSpares || isTimeoutLong) {
      attempt.useSpares(hasQuickSpares, isTimeoutLong);
    }
    return attempt;
  }

  private void stopTrying(Status why) {
    Timer.stop(phase.retry());
    ConnectAttempt attempt = phase.attempt();
    if (attempt != null) {
      attempt.cancel(why);
    }
  }

  @Override
  public void connected(ConnectedMember member, @Nullable MemberReport report) {
    List<ConnectedMember> before = pool.clear(REPLACED);
    context.admission().attemptEnded(endpoint, scheduler.nanoTime());
    lastFailure = null;
    conclusiveFailure = null;
    hasUsedQuickSpares = false;
    backoff.reset();
    pool.add(member, report);
    enter(Resting.CONNECTED);
    if (report != null) {
      context.leaders().reportReceived(report);
    }
    if (before.isEmpty()) {
      context.channel().listener().onEvent(new ConnectionEvent.Connected(endpoint));
    }
    // Publish the new connection before retire(), so that the evicted streams can fail over to it.
    context.onChange().run();
    before.forEach(old -> old.connection().retire(REPLACED));
    if (!before.isEmpty()) {
      pool.retireAbandoned(REPLACED);
    }
    member.sendFirstProbes();
  }

  @Override
  public void failed(ConnectFailure reason) {
    CredentialBundle credentials = context.channel().credentials().get();
    if (credentials != retriedWithJdk && credentials.fallBackToJdk(reason.status())) {
      retriedWithJdk = credentials;
      connect();
      return;
    }
    // While the lookup is pending, the host may still lead anywhere at a new address.
    Optional<LookupResult> lookup =
        Optional.ofNullable(phase.attempt()).flatMap(ConnectAttempt::lookupResult);
    awaitsLookup = lookup.isEmpty();
    if (lookup.isPresent()) {
      conclusiveFailure = reason;
      context.admission().attemptEnded(endpoint, lookup.get().startedAt());
    }
    ConnectFailure why =
        new ConnectFailure(reason.kind(), credentials.explain(reason.status(), scheduler.now()));
    if (isConnected()) {
      keepCurrent(why);
      return;
    }
    disconnected(withScheme(why));
    // If at least two other members are connected, reconnecting is not urgent. Start with the
    // longest delay then, because all clients lose a member at the same time and would retry
    // together.
    boolean canWait = context.members().get().count() > 1;
    Duration delay = canWait ? backoff.longest() : backoff.next();
    // Do not extend the backoff after a timeout, because such an attempt already takes seconds.
    Duration down =
        why.kind() == FailureKind.UNRESPONSIVE ? Duration.ZERO : scheduler.since(connectedUntil);
    backOff(delay, new ReconnectBackoff(scheduler.nanoTime(), down, context.servingVoters()));
    context.onChange().run();
  }

  private void backOff(Duration step, ReconnectBackoff pause) {
    enter(new BackingOff(context.timers().schedule(() -> stepEnded(pause), step), pause));
  }

  /**
   * Extends the backoff by one step, or starts the next attempt. A long backoff consists of short
   * steps, so that the client reconnects soon if it loses another member in the meantime.
   */
  private void stepEnded(ReconnectBackoff pause) {
    Duration step = backoff.longest();
    Duration length = scheduler.since(pause.start()).plus(step);
    boolean isInUse =
        context.members().get().anyMatch(member -> member.connection().wasUsedSince(pause.start()));
    if (pause.mayLast(length, context.servingVoters(), isInUse)) {
      backOff(step, pause);
    } else {
      connect();
    }
  }

  /**
   * Returns a {@code WRONG_SCHEME} failure if the server expects TLS instead of plaintext or the
   * reverse, and otherwise {@code why}. The client checks this only if it has never reached the
   * cluster, and the server has closed a direct TCP connection without responding.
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

  /**
   * Keeps the old connections after connecting with new TLS credentials has failed, and schedules a
   * retry.
   */
  private void keepCurrent(ConnectFailure why) {
    String reason = FailureReason.of(why.status());
    if (lastFailure == null || !FailureReason.of(lastFailure.status()).equals(reason)) {
      log.warn(
          "cannot connect to {} with the new credentials, so the current connection is kept: {}."
              + " Correct the certificates before that connection breaks; the client keeps trying",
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

  /**
   * Reconnects immediately. If an attempt to replace the connections is already in flight, that
   * attempt is used instead of a new one.
   */
  @Override
  public void onLastMemberLost(@Nullable MemberReport report, ConnectFailure why) {
    ConnectAttempt started = phase.attempt();
    ConnectAttempt attempt = started == null ? newAttempt() : started;
    Timer.stop(phase.retry());
    connectedUntil = scheduler.nanoTime();
    conclusiveFailure = why;
    disconnected(why);
    enter(new Connecting(attempt));
    context.leaders().memberDisconnected(report);
    // Publish the change before the pool evicts the call attempts, so that their retries go to
    // other endpoints.
    context.onChange().run();
    if (started == null) {
      attempt.start();
    }
  }

  /**
   * Records a lost connection or a failed attempt, and publishes a {@code Disconnected} event. A
   * failed attempt causes an event only if its error code differs from the previous failure's code.
   * Descriptions are not compared, because they may alternate between attempts.
   */
  private void disconnected(ConnectFailure why) {
    EndpointFailure now = why.describe(endpoint);
    boolean shouldReport =
        connectorStatus.state() == State.CONNECTED
            || connectorStatus.description().filter(last -> last.code() == now.code()).isEmpty();
    lastFailure = why;
    if (shouldReport) {
      if (now.code() == Code.CLUSTER_ID_MISMATCH) {
        log.warn("{} is not used: {}", endpoint, now.reason());
      }
      context.channel().listener().onEvent(new ConnectionEvent.Disconnected(endpoint, now));
    }
  }

  /**
   * Stops connecting, and retires the endpoint's connections. Unary calls in flight may complete,
   * but streams are evicted.
   */
  public void close() {
    host.removeUser(onLookupResult);
    stopTrying(REMOVED);
    List<ConnectedMember> last = pool.clear(REMOVED);
    leavePhase();
    phase = Resting.CLOSED; // keep the last status, which explains why calls have failed
    last.forEach(member -> member.connection().retire(REMOVED));
    pool.retireAbandoned(REMOVED);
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
            pool.members(),
            Optional.empty());
  }

  private State state() {
    if (isConnected()) {
      return State.CONNECTED;
    }
    return phase instanceof BackingOff && !isStillAwaited() ? State.DISCONNECTED : State.CONNECTING;
  }

  /**
   * Returns whether the endpoint should still be reported as connecting although its last attempt
   * has timed out. This applies only to a drop-in connection, until the endpoint has been
   * disconnected for {@link DropInSettings#patience}.
   */
  private boolean isStillAwaited() {
    DropInSettings dropIn = context.channel().settings().dropIn();
    return dropIn != null
        && lastFailure != null
        && lastFailure.kind() == FailureKind.UNRESPONSIVE
        && scheduler.since(connectedUntil).compareTo(dropIn.patience()) < 0;
  }
}
