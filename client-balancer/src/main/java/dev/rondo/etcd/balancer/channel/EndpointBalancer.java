package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.liveness.ContextTimers;
import dev.rondo.etcd.balancer.pick.EndpointPicker;
import dev.rondo.etcd.balancer.pick.PickStrategy;
import dev.rondo.etcd.balancer.pick.PickTargets;
import dev.rondo.etcd.balancer.probe.LatencyActions;
import dev.rondo.etcd.balancer.probe.LatencyMonitor;
import dev.rondo.etcd.balancer.probe.LivenessActions;
import dev.rondo.etcd.balancer.probe.LivenessMonitor;
import dev.rondo.etcd.balancer.probe.MemberProbes;
import dev.rondo.etcd.balancer.probe.MemberReport;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import io.grpc.ConnectivityState;
import io.grpc.LoadBalancer;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps all endpoints connected, and publishes a picker with those that are. There is no separate
 * list of unhealthy endpoints: an endpoint is used exactly while it is connected.
 */
final class EndpointBalancer extends LoadBalancer {
  private final Helper helper;
  private final ChannelContext channel;
  private final MonitoredContext synchronization;
  private final ContextTimers timers;
  private final LivenessMonitor livenessMonitor;
  private final LatencyMonitor latencyMonitor;
  private final BalancerContext context;
  private final LeaderProber leaderProber;
  private final OutageRecovery recovery;
  private final Map<RequiredMember, PickStrategy> strategies = new EnumMap<>(RequiredMember.class);
  private final LeaderTracker leaderTracker;
  private final Runnable onOver;
  private volatile Map<Endpoint, EndpointConnector> connectors =
      Map.of(); // in the order of the endpoint list

  private final AtomicBoolean isPickDue = new AtomicBoolean();
  private volatile boolean isShutDown;
  private volatile @Nullable PickTargets inEffect; // those of the picker that new calls get

  // the following fields are only used in the synchronization context
  private @Nullable PickTargets published;
  private Map<Endpoint, Status> publishedFailures = Map.of();
  private boolean isReplacing;
  private final Queue<EndpointConnector> toReplace = new ArrayDeque<>();

  /**
   * Creates a balancer without connections.
   *
   * @param onOver runs when gRPC has shut the balancer down, or has no event loop left
   */
  EndpointBalancer(
      Helper helper,
      ChannelContext channel,
      Transport transport,
      MemberProbes probes,
      KnownCluster cluster,
      Runnable onOver) {
    this.helper = helper;
    this.channel = channel;
    this.onOver = onOver;
    this.leaderTracker = cluster.handOverLeader();
    this.synchronization = new MonitoredContext(helper.getSynchronizationContext());
    this.timers = new ContextTimers(synchronization, channel.scheduler());
    leaderProber =
        new LeaderProber(timers, probes, leaderTracker, () -> connectors.values(), this::publish);
    recovery = new OutageRecovery(timers, this::publish);
    DropInSettings dropIn = channel.settings().dropIn();
    Duration usual = LivenessMonitor.KEEP_WARM_INTERVAL;
    Duration keepWarm = dropIn == null ? usual : Collections.min(List.of(usual, dropIn.keepWarm()));
    MonitorActions actions = new MonitorActions();
    livenessMonitor = new LivenessMonitor(timers, channel.settings().liveness(), keepWarm, actions);
    latencyMonitor = new LatencyMonitor(timers, actions);
    ClusterAdmission admission =
        new ClusterAdmission(
            cluster, timers, channel.allowsNewCluster(), dropIn != null, this::clusterChanged);
    context =
        new BalancerContext(
            helper,
            channel,
            transport,
            synchronization,
            timers,
            probes,
            livenessMonitor,
            cluster,
            admission);
    for (RequiredMember requiredMember :
        RequiredMember.values()) { // separate cursors, so that calls of each kind are spread evenly
      strategies.put(requiredMember, strategy(channel.settings().policy(), channel.scheduler()));
    }
  }

  private static PickStrategy strategy(PickPolicy policy, Scheduler scheduler) {
    return switch (policy) {
      case LEAST_BUSY -> PickStrategy.leastBusyOfTwo(scheduler);
      case ROUND_ROBIN, LEADER_FIRST, LEADER_FOR_WRITES, QUICKEST ->
          PickStrategy.roundRobin(scheduler); // see pickTargets for the leader
    };
  }

  /** Returns the context in which all methods run that do not say otherwise. */
  MonitoredContext synchronization() {
    return synchronization;
  }

  /** Uses the endpoints of {@link EndpointResolver}, which may be the same as before. */
  @Override
  public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
    List<Endpoint> wanted =
        Objects.requireNonNull(resolved.getAttributes().get(EndpointResolver.ENDPOINTS));
    // if there are none yet, calls wait until an endpoint source provides some
    if (!wanted.isEmpty() && !wanted.equals(List.copyOf(connectors.keySet()))) {
      replace(wanted);
    }
    return Status.OK;
  }

  /** Resolves the endpoints again, and then runs {@code whenInUse}. */
  void updateEndpoints(Runnable whenInUse) {
    helper.refreshNameResolution();
    synchronization.execute(whenInUse);
  }

  private void replace(List<Endpoint> wanted) {
    Map<Endpoint, EndpointConnector> before = connectors;
    Map<Endpoint, EndpointConnector> after = new LinkedHashMap<>();
    List<EndpointConnector> made = new ArrayList<>();
    for (Endpoint endpoint : wanted) {
      EndpointConnector connector = before.get(endpoint);
      if (connector == null) {
        connector = new EndpointConnector(endpoint, context, this);
        made.add(connector);
      }
      after.put(endpoint, connector);
    }
    connectors = after;
    context.admission().endpointsChanged(after);
    // the first stream takes the first connection, which should differ from client to client
    Collections.rotate(made, channel.scheduler().random().nextInt());
    made.forEach(EndpointConnector::connect);
    changed();
    before.values().stream()
        .filter(connector -> !after.containsValue(connector))
        .forEach(EndpointConnector::close);
  }

  /** Handles a change of the state of a connector. */
  void changed() {
    publish();
    channel.listener().onChange();
    if (hasNoEventLoops()) {
      onOver.run();
    }
  }

  private void publish() {
    recovery.update(connectors.values());
    List<EndpointConnector> connected =
        connectors.values().stream().filter(EndpointConnector::isConnected).toList();
    List<EndpointConnector> voters = connected.stream().filter(EndpointConnector::isVoter).toList();
    if (channel.settings().policy() == PickPolicy.QUICKEST && !isShutDown) {
      latencyMonitor.update(connections(connected), connections(voters));
    }
    PickTargets targets = recovery.isWaiting() ? PickTargets.NONE : pickTargets(connected, voters);
    leaderProber.update(
        targets.leader().isEmpty() && !targets.voters().isEmpty()); // then calls wait for a leader
    Map<Endpoint, Status> failures = failures();
    if (targets.equals(published)
        && failures.keySet().equals(publishedFailures.keySet())
        && !isMisconfigured()) {
      publishedFailures = failures;
      return; // with each new picker, gRPC picks again for all waiting calls
    }
    published = targets;
    publishedFailures = failures;
    // TRANSIENT_FAILURE would have no effect: the picker decides which calls wait and which fail
    helper.updateBalancingState(
        connected.isEmpty() ? ConnectivityState.CONNECTING : ConnectivityState.READY,
        picker(targets, failures));
    synchronization.execute(() -> inEffect = targets); // gRPC may swap pickers in a task of its own
  }

  private SubchannelPicker picker(PickTargets targets, Map<Endpoint, Status> failures) {
    if (targets.all().isEmpty()) {
      for (Status failure : failures.values()) {
        if (FailureReason.isIncompatibleLibrary(failure)) {
          return dropping(failure);
        }
      }
    }
    Status misconfiguration =
        isMisconfigured() ? Reachability.misconfiguration(statuses(), failureKinds()) : null;
    return new EndpointPicker(
        targets,
        failures,
        failures.size() == connectors.size(),
        misconfiguration,
        strategies,
        channel.scheduler());
  }

  /** Returns whether no endpoint was ever reached, and waiting will not change that. */
  private boolean isMisconfigured() {
    return !context.cluster().wasReached()
        && !connectors.isEmpty()
        && connectors.values().stream().allMatch(EndpointConnector::isMisconfigured);
  }

  /** Returns a picker that fails all calls, because none of them can succeed. */
  private static SubchannelPicker dropping(Status why) {
    return new FixedResultPicker(PickResult.withDrop(why));
  }

  /**
   * Has gRPC pick again for all waiting calls, because some of them may use a stream now. Called on
   * any thread, and often: one pick serves all streams that became free before it.
   */
  void pickAgain() {
    if (isPickDue.compareAndSet(false, true)) {
      timers.schedule(
          () -> {
            isPickDue.set(false);
            if (published != null) {
              published = null;
              publish();
            }
          },
          Duration.ZERO);
    }
  }

  private PickTargets pickTargets(
      List<EndpointConnector> connected, List<EndpointConnector> voters) {
    List<EndpointConnection> all = trusted(connected);
    // if there are only learners, use them: they refuse the calls with a clear error
    List<EndpointConnection> voting = voters.isEmpty() ? all : trusted(voters);
    List<EndpointConnection> leader = voters.isEmpty() ? all : forWrites(voters);
    return switch (channel.settings().policy()) {
      case ROUND_ROBIN, LEAST_BUSY -> new PickTargets(voting, voting, voting, all);
      case LEADER_FOR_WRITES, QUICKEST -> new PickTargets(leader, voting, voting, all);
      case LEADER_FIRST -> new PickTargets(leader, leader, voting, all);
    };
  }

  /** A leader that may have lost its peers gets no writes, because each would wait for 7 s. */
  private List<EndpointConnection> forWrites(List<EndpointConnector> voters) {
    List<EndpointConnector> targets = leaderTracker.leaderTargets(voters);
    boolean isLeaderAlone = targets.size() == 1 && voters.size() > 1;
    return isLeaderAlone && targets.get(0).connection().isQuorumSuspect()
        ? List.of()
        : trusted(targets);
  }

  /** Returns the connections without suspect ones, whose calls wait or go elsewhere. */
  private static List<EndpointConnection> trusted(List<EndpointConnector> connected) {
    return connections(connected).stream().filter(connection -> !connection.isSuspect()).toList();
  }

  private static List<EndpointConnection> connections(List<EndpointConnector> connected) {
    return connected.stream().map(EndpointConnector::connection).toList();
  }

  private Map<Endpoint, Status> failures() {
    Map<Endpoint, Status> failures = new LinkedHashMap<>();
    for (EndpointConnector connector : connectors.values()) {
      Status failure = connector.failure();
      if (failure != null) {
        failures.put(connector.endpoint(), failure);
      }
    }
    return failures;
  }

  private void clusterChanged(ConnectionEvent.ClusterChanged change) {
    leaderTracker.reset();
    channel.listener().onEvent(change);
  }

  /** Handles a report of a member. */
  void reportReceived(MemberReport report) {
    boolean wasTermKnown = leaderTracker.term() != 0;
    if (leaderTracker.reportReceived(report)) {
      if (wasTermKnown) {
        // before publish() lets waiting writes start
        livenessMonitor.leaderChanged(report.leaderId() != 0);
      }
      if (report.leaderId() != 0) {
        channel
            .listener()
            .onEvent(new ConnectionEvent.LeaderSeen(MemberId.of(report.leaderId()), report.term()));
      }
      probeAll(); // each member reports itself whether it leads
      publish();
    }
  }

  /**
   * Forgets the leader once no member says anything about it, as after the token has expired.
   * Writes would otherwise wait for news that needs a login, which only their refusal brings about.
   */
  void forgetLeaderUnlessReported() {
    if (leaderTracker.term() != 0 && members().noneMatch(ConnectedMember::hasLeaderInfo)) {
      leaderTracker.reset();
      publish();
    }
  }

  /** Handles the disconnect of a member, with its last report; null if it had not reported. */
  void memberDisconnected(@Nullable MemberReport member) {
    leaderTracker.memberDisconnected(member);
    if (connectors.values().stream()
        .map(EndpointConnector::report)
        .noneMatch(said -> said != null && said.term() >= leaderTracker.term())) {
      leaderTracker.termUnconfirmed();
    }
    probeAll(); // the other members notice first if this one is down
  }

  /** Requests the status of all connected members. */
  void probeAll() {
    connectors.values().forEach(EndpointConnector::probe);
  }

  /** Handles a new token, with which members may report more. */
  void tokenChanged() {
    members().forEach(ConnectedMember::tokenChanged);
  }

  /**
   * Replaces all connections, one endpoint at a time, so that the other endpoints keep serving
   * calls.
   */
  void replaceConnections() {
    if (isShutDown) { // gRPC would throw
      return;
    }
    toReplace.clear();
    toReplace.addAll(connectors.values());
    if (!isReplacing) {
      replaceNext();
    }
  }

  private void replaceNext() {
    EndpointConnector next = toReplace.poll();
    isReplacing = next != null;
    if (next != null) {
      next.replace(this::replaceNext);
    }
  }

  /** Handles a refusal by a member that is a learner or sees no leader. */
  void refused(Endpoint endpoint, Code code) {
    EndpointConnector connector = connectors.get(endpoint);
    ConnectedMember member = connector == null ? null : connector.member().orElse(null);
    if (member == null) {
      return;
    }
    member.refused(code);
    if (!member.hasLeaderInfo() && leader().equals(Optional.of(endpoint))) {
      probeAll(); // only the others have said that it leads
    }
  }

  /**
   * Returns the status of all endpoints, in the order of the endpoint list. Called on any thread.
   */
  List<EndpointStatus> statuses() {
    Collection<EndpointConnector> now = connectors.values();
    long leader = leaderTracker.leaderId();
    return now.stream().map(connector -> status(connector, leader)).toList();
  }

  /** Returns the kind of the last failure of each endpoint that has one. Called on any thread. */
  List<FailureKind> failureKinds() {
    return connectors.values().stream()
        .map(connector -> connector.connectorStatus().lastFailure())
        .flatMap(Optional::stream)
        .map(ConnectFailure::kind)
        .toList();
  }

  private static EndpointStatus status(EndpointConnector connector, long leader) {
    EndpointConnector.ConnectorStatus connectorStatus = connector.connectorStatus();
    EndpointConnection connection = connectorStatus.connection();
    Optional<MemberReport> said = Optional.ofNullable(connectorStatus.report());
    return new EndpointStatus(
        connector.endpoint(),
        connectorStatus.state(),
        connectorStatus.since(),
        connectorStatus.description(),
        connection == null ? 0 : connection.inFlight(),
        said.filter(report -> report.memberId() != 0).map(report -> MemberId.of(report.memberId())),
        said.map(MemberReport::isLearner).orElse(false),
        said.map(report -> leader != 0 && report.memberId() == leader).orElse(false),
        connection == null ? Optional.empty() : connection.slowBy());
  }

  /** Returns the endpoint that gets all writes, although there are others. Called on any thread. */
  Optional<Endpoint> leader() {
    PickTargets targets = inEffect;
    return targets != null && targets.leader().size() == 1 && targets.voters().size() > 1
        ? Optional.of(targets.leader().get(0).endpoint())
        : Optional.empty();
  }

  /** Returns whether no connected member sees a leader. Called on any thread. */
  boolean isLeaderless() {
    return members().allMatch(ConnectedMember::isLeaderless);
  }

  private Stream<ConnectedMember> members() {
    return connectors.values().stream().flatMap(connector -> connector.member().stream());
  }

  /** Returns whether gRPC has shut this balancer down, or should have. Called on any thread. */
  boolean isGivenUp() {
    return isShutDown || synchronization.hasFailed();
  }

  /**
   * Returns whether gRPC has no event loop left. Event loops end when the process is out of memory.
   * Called on any thread.
   */
  boolean hasNoEventLoops() {
    return helper.getScheduledExecutorService().isShutdown();
  }

  /** Fails all calls, because no endpoint can be found. */
  @Override
  public void handleNameResolutionError(Status error) {
    published = null;
    helper.updateBalancingState(ConnectivityState.TRANSIENT_FAILURE, dropping(error));
    synchronization.execute(() -> inEffect = null);
    channel.listener().onChange();
  }

  /** Ends all remaining calls, because gRPC has no thread left that would. */
  void endCalls() {
    livenessMonitor.endCalls();
  }

  @Override
  public void shutdown() {
    isShutDown = true; // first, because the rest may fail without memory
    connectors.values().forEach(EndpointConnector::close);
    livenessMonitor.stop();
    latencyMonitor.stop();
    leaderProber.stop();
    recovery.stop();
    context.admission().stop();
    onOver.run();
  }

  /** Does what the monitors require. */
  private final class MonitorActions implements LivenessActions, LatencyActions {
    @Override
    public void measure(EndpointConnection connection, ReadPath path) {
      switch (path) {
        case LOCAL -> context.probes().roundTrip(connection);
        case QUORUM -> probeQuorum(connection);
      }
    }

    @Override
    public void announce(ConnectionEvent event) {
      channel.listener().onEvent(event);
    }

    @Override
    public void probe(EndpointConnection connection) {
      EndpointConnector connector = connectors.get(connection.endpoint());
      if (connector != null) {
        connector.probe(connection);
      }
    }

    @Override
    public void checkHealth(EndpointConnection connection) {
      context
          .probes()
          .health(
              connection,
              channel.settings().liveness().maxProbeTimeout(),
              () -> synchronization.execute(connection.liveness()::healthConfirmed));
    }

    @Override
    public void probeQuorum(EndpointConnection connection) {
      EndpointConnector connector = connectors.get(connection.endpoint());
      if (connector != null) {
        leaderProber.probeQuorum(connector);
      }
    }

    @Override
    public void suspicionChanged() {
      publish();
    }

    @Override
    public boolean canServe(RequiredMember requiredMember) {
      return published != null && !published.of(requiredMember).isEmpty();
    }
  }
}
