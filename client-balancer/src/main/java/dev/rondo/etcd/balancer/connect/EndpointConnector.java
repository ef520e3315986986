package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.connect.ConnectPlan.Goal;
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
import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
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
 * Keeps one endpoint connected, by deciding when to start a {@link ConnectionRace}. A successful
 * race provides the first connection of the endpoint's {@link EndpointPool}, or replaces all of the
 * pool's connections after the TLS credentials have changed.
 *
 * <p>When the endpoint's last member disconnects or becomes unresponsive, the next race starts
 * immediately. When a race fails, the next one starts after a backoff, which is longer if the
 * member is not urgently needed; see {@link ReconnectBackoff}.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #connectorStatus}.
 */
public final class EndpointConnector
    implements ConnectionRace.Owner, EndpointPool.PoolListener, ClusterAdmission.Connector {
  private static final Logger log = ConnectionLog.get();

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
  private final Consumer<LookupResult> onLookupResult;

  private ConnectorPhase phase = Resting.NEW;
  private @Nullable ConnectFailure lastFailure; // cleared when a race succeeds
  // Like lastFailure, but ignores races that have failed before their lookup had a result.
  private @Nullable ConnectFailure conclusiveFailure;
  // True if the last race has failed before its lookup had a result.
  private boolean awaitsLookup;
  // A failed handshake is retried with the JDK's TLS implementation only once for each bundle.
  private @Nullable CredentialBundle retriedWithJdk;
  private long connectedUntil; // the time of the last disconnect, or else of the creation
  private boolean hasUsedQuickSpares; // cleared when a race succeeds
  private volatile ConnectorStatus connectorStatus;

  public EndpointConnector(Endpoint endpoint, BalancerContext context) {
    ChannelContext channel = context.channel();
    this.scheduler = context.scheduler();
    this.endpoint = endpoint;
    this.context = context;
    this.pool = new EndpointPool(endpoint, context, this);
    this.schemeProbe =
        new SchemeProbe(endpoint, pool.host(), scheduler, channel.blockingExecutor());
    this.backoff = new Backoff(scheduler, Duration.ofNanos(ConnectLimits.MAX_BACKOFF));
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
    this.onLookupResult = result -> context.synchronization().execute(() -> lookupEnded(result));
    pool.host().addUser(onLookupResult);
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  public ConnectorStatus connectorStatus() {
    return pool.host().problem().map(this::statusWith).orElse(connectorStatus);
  }

  private ConnectorStatus statusWith(String dnsProblem) {
    boolean fallsBack = context.mayUseLastKnownAddresses() && !pool.host().addresses().isEmpty();
    return connectorStatus.withDnsProblem(
        fallsBack ? dnsProblem + ", so the client uses the last known addresses" : dnsProblem);
  }

  /**
   * Handles the result of any lookup of the host. If the endpoint has to connect because of that
   * result, the new race uses it. With a new lookup, the race would only fall back to the last
   * known addresses again if DNS is always slow.
   */
  private void lookupEnded(LookupResult result) {
    pool.lookupEnded(result);
    if (awaitsLookup && phase instanceof BackingOff) {
      connect();
    }
    ConnectionRace race = phase.race();
    if (race != null) {
      race.lookupEnded(result);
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
   * Returns whether the last race has failed because of a misconfiguration, which waiting will not
   * fix. For a drop-in connection, an unknown host does not count as a misconfiguration.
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
   * Reconnects immediately if the backoff has already lasted longer than {@link
   * ConnectLimits#MAX_BACKOFF}. Called when a call needs a specific member or endpoint that is not
   * connected.
   */
  public void retryIfOverdue() {
    if (phase instanceof BackingOff waiting
        && scheduler.since(waiting.pause().start()).toNanos() > ConnectLimits.MAX_BACKOFF) {
      connect();
      context.onChange().run();
    }
  }

  /**
   * Starts a race with the current TLS credentials, and cancels any race in flight. If the new race
   * succeeds, its connection replaces all of the endpoint's connections. {@code MemberSearch} then
   * finds the other members behind the endpoint again.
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
      ConnectionRace race = newRace();
      enter(isConnected() ? new Replacing(race, then) : new Connecting(race));
      race.run();
    }
  }

  /**
   * Creates the next race. It may repeat an unresponsive address if that address may lead to
   * several members. If the previous race has timed out, the members may all be overloaded, so only
   * one more race in this outage gets a few spare tries.
   */
  private ConnectionRace newRace() {
    boolean hasHung = lastFailure != null && lastFailure.kind() == FailureKind.UNRESPONSIVE;
    ConnectionSettings settings = context.channel().settings();
    boolean mayHideMembers = context.search().mayHideMembers();
    int triesPerAddress = mayHideMembers && !hasHung ? settings.maxConnectionsPerEndpoint() : 1;
    boolean hasQuickSpares =
        hasHung && !hasUsedQuickSpares && mayHideMembers && pool.addresses().hasOneAddress();
    hasUsedQuickSpares |= hasQuickSpares;
    boolean isTimeoutLong =
        settings.connectTimeout().compareTo(ConnectionSettings.DEFAULT_CONNECT_TIMEOUT) > 0;
    var terms =
        new ConnectPlan.Terms(Goal.SOLE_CONNECTION, triesPerAddress, hasQuickSpares, isTimeoutLong);
    return new ConnectionRace(pool, terms, this);
  }

  private void stopTrying(Status why) {
    Timer.stop(phase.retry());
    ConnectionRace race = phase.race();
    if (race != null) {
      race.cancel(why);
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
        Optional.ofNullable(phase.race()).flatMap(ConnectionRace::lookupResult);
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
    // If enough other members are connected, reconnecting is not urgent. Start with the
    // longest delay then, because all clients lose a member at the same time and would retry
    // together.
    boolean canWait = context.members().get().count() >= ConnectLimits.ENOUGH_MEMBERS;
    Duration delay = canWait ? backoff.longest() : backoff.next();
    // Do not extend the backoff after a timeout, because such a race already takes seconds.
    long down = why.kind() == FailureKind.UNRESPONSIVE ? 0 : scheduler.nanoTime() - connectedUntil;
    backOff(delay, new ReconnectBackoff(scheduler.nanoTime(), down, context.servingVoters()));
    context.onChange().run();
  }

  private void backOff(Duration step, ReconnectBackoff pause) {
    enter(new BackingOff(context.timers().schedule(() -> stepEnded(pause), step), pause));
  }

  /**
   * Extends the backoff by one step, or starts the next race. A long backoff consists of short
   * steps, so that the client reconnects soon if it loses another member in the meantime.
   */
  private void stepEnded(ReconnectBackoff pause) {
    Duration step = backoff.longest();
    long length = scheduler.since(pause.start()).plus(step).toNanos();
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
    enter(
        new Outdated(context.timers().schedule(this::connect, ConnectLimits.REPLACEMENT_BACKOFF)));
  }

  @Override
  public void onMembersChanged() {
    publishStatus();
  }

  /**
   * Reconnects immediately. If a race to replace the connections is already in flight, that race is
   * used instead of a new one.
   */
  @Override
  public void onLastMemberLost(@Nullable MemberReport report, ConnectFailure why) {
    ConnectionRace started = phase.race();
    ConnectionRace race = started == null ? newRace() : started;
    Timer.stop(phase.retry());
    connectedUntil = scheduler.nanoTime();
    conclusiveFailure = why;
    disconnected(why);
    enter(new Connecting(race));
    context.leaders().memberDisconnected(report);
    // Publish the change before the pool evicts the call attempts, so that their retries go to
    // other endpoints.
    context.onChange().run();
    if (started == null) {
      race.run();
    }
  }

  /**
   * Records a lost connection or a failed race, and publishes a {@code Disconnected} event. A
   * failed race causes an event only if its error code differs from the previous failure's code.
   * Descriptions are not compared, because they may alternate between races.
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
    pool.host().removeUser(onLookupResult);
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
   * Returns whether the endpoint should still be reported as connecting although its last race has
   * timed out. This applies only to a drop-in connection, until the endpoint has been disconnected
   * for {@link DropInSettings#silenceTimeout}.
   */
  private boolean isStillAwaited() {
    DropInSettings dropIn = context.channel().settings().dropIn();
    return dropIn != null
        && lastFailure != null
        && lastFailure.kind() == FailureKind.UNRESPONSIVE
        && scheduler.since(connectedUntil).compareTo(dropIn.silenceTimeout()) < 0;
  }
}
