package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.connect.BalancerContext;
import dev.rondo.etcd.balancer.connect.ChannelContext;
import dev.rondo.etcd.balancer.connect.ConnectGracePeriod;
import dev.rondo.etcd.balancer.connect.ConnectionSettings;
import dev.rondo.etcd.balancer.connect.ConnectorStatus;
import dev.rondo.etcd.balancer.connect.EndpointConnector;
import dev.rondo.etcd.balancer.connect.MemberSearch;
import dev.rondo.etcd.balancer.connect.MonitoredContext;
import dev.rondo.etcd.balancer.connect.ReplacementQueue;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.member.AlarmMonitor;
import dev.rondo.etcd.balancer.member.ClusterAdmission;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import dev.rondo.etcd.balancer.member.HealthMonitor;
import dev.rondo.etcd.balancer.member.KnownCluster;
import dev.rondo.etcd.balancer.member.LeaderMonitor;
import dev.rondo.etcd.balancer.member.LeaderTracker;
import dev.rondo.etcd.balancer.member.MonitoredBalancer;
import dev.rondo.etcd.balancer.member.NewClusterRules.Requirement;
import dev.rondo.etcd.balancer.member.ProbeChannel;
import dev.rondo.etcd.balancer.member.ProbeSchedule;
import dev.rondo.etcd.balancer.routing.PickTargets;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import io.grpc.LoadBalancer;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Rondo's gRPC load balancer. It keeps an {@link EndpointConnector} for each endpoint, and owns the
 * components that monitor the members' health, the etcd leader and alarms. Whenever a connection, a
 * verdict or the leader changes, it gives gRPC a new picker through {@link PickerPublisher}.
 *
 * <p>Methods run in gRPC's synchronization context, unless their comment says otherwise.
 */
final class EndpointBalancer extends LoadBalancer {
  private final Helper helper;
  private final ChannelContext channel;
  private final MonitoredContext synchronization;
  private final ContextTimers timers;
  private final HealthMonitor monitor;
  private final LeaderTracker tracker;
  private final LeaderMonitor leaders;
  private final AlarmMonitor alarms;
  private final ProbeSchedule schedule;
  private final MemberSearch search;
  private final MemberOverview overview;
  private final BalancerContext context;
  private final ConnectGracePeriod gracePeriod;
  private final PickerPublisher publisher;
  private final ReplacementQueue replacements = new ReplacementQueue();
  private final Runnable onOver;
  private final AtomicBoolean isPickDue = new AtomicBoolean();
  private volatile Map<Endpoint, EndpointConnector> connectors = Map.of(); // in list order
  private volatile boolean areVersionsKnown;
  private volatile boolean hasChoice = true;
  private volatile boolean isShutDown;

  /**
   * Creates a balancer without connections.
   *
   * @param onOver runs when gRPC has shut the balancer down, or when the channel's event loops have
   *     terminated
   */
  EndpointBalancer(
      Helper helper,
      ChannelContext channel,
      ProbeChannel probes,
      KnownCluster cluster,
      Runnable onOver) {
    this.helper = helper;
    this.channel = channel;
    this.onOver = onOver;
    this.synchronization = new MonitoredContext(helper.getSynchronizationContext());
    this.timers = new ContextTimers(synchronization, channel.scheduler());
    ConnectionSettings settings = channel.settings();
    DropInSettings dropIn = settings.dropIn();
    Duration usual = Duration.ofNanos(Limits.IDLE);
    Duration keepWarm = dropIn == null ? usual : Durations.min(usual, dropIn.keepWarm());

    publisher = new PickerPublisher(helper, timers, settings.policy(), this::probeIfDue);
    tracker = cluster.handOverLeader();
    var monitored =
        new MonitoredBalancer(
            publisher::targets,
            tracker::leaderId,
            this::judged,
            this::probeIfDue,
            this::verdictChanged,
            this::onMonitorEvent);
    monitor = new HealthMonitor(timers, settings.liveness(), monitored);
    leaders =
        new LeaderMonitor(
            timers,
            tracker,
            this::members,
            publisher::hasHeldCall,
            monitor,
            channel.listener()::onEvent,
            this::publish);
    alarms = new AlarmMonitor(cluster, this::members, monitor::recheck);
    search =
        new MemberSearch(
            timers,
            settings.maxConnectionsPerEndpoint(),
            () -> connectors.values().stream().map(EndpointConnector::pool).toList(),
            () -> tracker.isMissing() ? 0 : tracker.leaderId(),
            this::searchChanged);
    overview =
        new MemberOverview(
            timers,
            () -> connectors.values(),
            search,
            monitor::recheck,
            channel.listener()::onMembers);
    schedule =
        new ProbeSchedule(
            timers, keepWarm, this::members, monitor, leaders, cluster, search::listIfOlderThan);
    gracePeriod = new ConnectGracePeriod(timers, this::publish);
    ClusterAdmission admission =
        new ClusterAdmission(cluster, timers, newClusterRequirement(), leaders::clusterChanged);
    context =
        new BalancerContext(
            helper,
            channel,
            synchronization,
            timers,
            probes,
            monitor,
            leaders,
            cluster,
            admission,
            search,
            this::members,
            this::changed,
            this::pickAgain);
  }

  private Requirement newClusterRequirement() {
    if (channel.allowsNewCluster()) {
      return Requirement.MAJORITY;
    }
    return channel.settings().dropIn() == null ? Requirement.ALL_AND_TWO_MEMBERS : Requirement.ALL;
  }

  /** Applies a change of the {@code DamageReports} to the members' verdicts. */
  void damageChanged() {
    updateAlarms();
    verdictChanged();
  }

  PickerPublisher publisher() {
    return publisher;
  }

  LeaderMonitor leaders() {
    return leaders;
  }

  /**
   * Returns the synchronization context in which the balancer runs. May be called on any thread.
   */
  MonitoredContext synchronization() {
    return synchronization;
  }

  /**
   * Receives the endpoint list from {@link EndpointResolverProvider}. The list may be unchanged.
   */
  @Override
  public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
    List<Endpoint> wanted =
        Objects.requireNonNull(resolved.getAttributes().get(EndpointResolverProvider.ENDPOINTS));
    // The list is empty until discovery has found endpoints. Calls wait in the meantime.
    if (!wanted.isEmpty() && !wanted.equals(List.copyOf(connectors.keySet()))) {
      replace(wanted);
    }
    return Status.OK;
  }

  /** Makes the resolver deliver the latest endpoint list, and runs {@code whenInUse} afterwards. */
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
        connector = new EndpointConnector(endpoint, context);
        made.add(connector);
      }
      after.put(endpoint, connector);
    }
    connectors = after;
    context.admission().endpointsChanged(after);
    search.endpointsChanged();
    // Start with a random endpoint. The first stream uses whichever connection is ready first, and
    // that should not be the same member for all clients.
    Collections.rotate(made, channel.scheduler().random().nextInt());
    made.forEach(EndpointConnector::connect);
    changed();
    before.values().stream()
        .filter(connector -> !after.containsValue(connector))
        .forEach(EndpointConnector::close);
  }

  /** Called when the state or the members of a connector have changed. */
  private void changed() {
    updateAlarms();
    verdictChanged();
    channel.listener().onChange();
    if (hasNoEventLoops()) {
      onOver.run();
    }
  }

  private void updateAlarms() {
    if (!isShutDown) {
      alarms.update();
    }
  }

  private void verdictChanged() {
    publish();
    overview.update();
  }

  private void searchChanged() {
    updateSearch();
    schedule.update();
    overview.update();
  }

  private void onMonitorEvent(ConnectionEvent event) {
    channel.listener().onEvent(event);
    if (event instanceof ConnectionEvent.Slow || event instanceof ConnectionEvent.NoLongerSlow) {
      overview.update();
    }
  }

  private void publish() {
    gracePeriod.update(connectors.values());
    updateSearch();
    List<ConnectedMember> connected = members().toList();
    List<ConnectedMember> voters = connected.stream().filter(ConnectedMember::isVoter).toList();
    areVersionsKnown =
        !connected.isEmpty() && connected.stream().allMatch(ConnectedMember::isVersionKnown);
    PickPolicy policy = channel.settings().policy();
    if (policy == PickPolicy.QUICKEST && !isShutDown) {
      monitor.compareLatency(connections(connected), connections(voters));
    }
    PickTargets targets =
        gracePeriod.isWaiting()
            ? PickTargets.NONE
            : PickTargets.of(
                policy,
                connections(connected),
                connections(voters),
                connections(tracker.leaderTargets(voters)),
                tracker.isHandover());
    leaders.setWritesHeld(targets.awaitsLeader());
    publisher.publish(
        targets,
        connectors.values(),
        isMisconfigured()
            ? Reachability.misconfiguration(
                statuses(), context.channel().settings().tlsSettingNames())
            : null);
    schedule.update();
  }

  private void judged() {
    schedule.judged();
  }

  private void probeIfDue() {
    schedule.update();
  }

  private void updateSearch() {
    search.update();
    List<ConnectedMember> connected = members().toList();
    hasChoice =
        connected.size() != 1
            || connected.get(0).connection().health().isL7LoadBalancer()
            || search.isLooking();
  }

  /**
   * Returns whether a new call may have more than one member to choose from. Returns false only if
   * exactly one member is connected, that connection does not lead to an L7 load balancer, and the
   * client is not actively searching for more members. May be called on any thread.
   */
  boolean hasChoice() {
    return hasChoice;
  }

  /** See {@link EndpointChannel#areVersionsKnown}. May be called on any thread. */
  boolean areVersionsKnown() {
    return areVersionsKnown;
  }

  /**
   * Restarts the search for unconnected members without backoff, because a call is waiting for one
   * of those members.
   */
  void lookAgain() {
    search.restart();
    updateSearch();
  }

  /** Cuts long reconnect backoffs short, because a call needs a member that is not connected. */
  void retryOverdue() {
    connectors.values().forEach(EndpointConnector::retryIfOverdue);
  }

  /**
   * Returns whether the client has never reached the cluster, and every endpoint has failed for a
   * reason that waiting will not fix.
   */
  private boolean isMisconfigured() {
    return !context.cluster().wasReached()
        && !connectors.isEmpty()
        && connectors.values().stream().allMatch(EndpointConnector::isMisconfigured);
  }

  /**
   * Makes gRPC run the picker again for all waiting calls, because an HTTP/2 stream has become
   * available under the server's limit. This method is called frequently and on any thread, so
   * invocations are coalesced: one new picker covers all streams that have become available so far.
   */
  private void pickAgain() {
    if (isPickDue.compareAndSet(false, true)) {
      timers.schedule(
          () -> {
            isPickDue.set(false);
            if (publisher.invalidate()) {
              publish();
            }
          },
          Duration.ZERO);
    }
  }

  private static List<EndpointConnection> connections(List<ConnectedMember> connected) {
    return connected.stream().map(ConnectedMember::connection).toList();
  }

  /** See {@link EndpointChannel#tokenChanged}. */
  void tokenChanged() {
    members().forEach(ConnectedMember::probeWithToken);
    search.tokenChanged();
  }

  /** Replaces all TCP connections with new ones that use the current TLS credentials. */
  void replaceConnections() {
    if (!isShutDown) { // gRPC throws if a subchannel is created after the shutdown
      replacements.replace(connectors.values());
    }
  }

  /** See {@link EndpointChannel#refused}. */
  void refused(MemberKey key, Code code) {
    ConnectedMember member =
        members().filter(each -> each.key().equals(key)).findFirst().orElse(null);
    if (member == null) {
      return;
    }
    member.onRefusal(code);
    if (!member.hasLeaderInfo() && publisher.leader().equals(Optional.of(key))) {
      leaders.probeAll(); // only the other members have reported this member as the leader
    }
  }

  /**
   * Returns the status of all endpoints, in the order of the endpoint list. May be called on any
   * thread.
   */
  List<ConnectorStatus> statuses() {
    return connectors.values().stream().map(EndpointConnector::connectorStatus).toList();
  }

  /** Returns the connected members. May be called on any thread. */
  List<MemberKey> memberKeys() {
    return members().map(ConnectedMember::key).toList();
  }

  /** See {@link EndpointChannel#hasUsableMemberOtherThan}. May be called on any thread. */
  boolean hasUsableMemberOtherThan(Set<MemberKey> avoided) {
    return members()
        .anyMatch(
            member ->
                !avoided.contains(member.key())
                    && !RoutingRules.isOvertaken(member.connection().health().verdict()));
  }

  /**
   * Returns whether every connected member has reported that it has no leader. Also returns true if
   * no member is connected. May be called on any thread.
   */
  boolean isLeaderless() {
    return members().allMatch(member -> member.connection().health().isLeaderless());
  }

  private Stream<ConnectedMember> members() {
    return connectors.values().stream().flatMap(connector -> connector.pool().members().stream());
  }

  /**
   * Returns whether gRPC has shut this balancer down, or a task in the synchronization context has
   * thrown an exception. In both cases, the channel must be replaced. May be called on any thread.
   */
  boolean needsReplacement() {
    return isShutDown || synchronization.hasFailed();
  }

  /**
   * Returns whether the channel's event loops have terminated, which can happen when the process
   * runs out of memory. May be called on any thread.
   */
  boolean hasNoEventLoops() {
    return helper.getScheduledExecutorService().isShutdown();
  }

  /** Fails all calls with {@code error}, because the client cannot find any endpoints. */
  @Override
  public void handleNameResolutionError(Status error) {
    publisher.failAll(error);
    channel.listener().onChange();
  }

  /** Fails all remaining calls, for the case that gRPC has no thread left to do so. */
  void endCalls() {
    monitor.endCalls();
  }

  @Override
  public void shutdown() {
    isShutDown = true; // set first, because the rest may throw an OutOfMemoryError
    schedule.stop();
    search.stop();
    overview.stop();
    connectors.values().forEach(EndpointConnector::close);
    monitor.stop();
    leaders.stop();

    gracePeriod.stop();
    context.admission().stop();
    onOver.run();
  }
}
