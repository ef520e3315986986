package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.liveness.ContextTimers;
import dev.rondo.etcd.balancer.liveness.LivenessContext;
import dev.rondo.etcd.balancer.liveness.LivenessSettings;
import dev.rondo.etcd.balancer.liveness.LivenessState;
import dev.rondo.etcd.balancer.liveness.RequestThroughput;
import dev.rondo.etcd.balancer.liveness.SlowCallThreshold;
import dev.rondo.etcd.balancer.liveness.TickClock;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.NettyView;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects unresponsive endpoints. While attempts are in flight, it checks all connections at each
 * tick. It probes endpoints that are quiet while a response is due, avoids those that let the probe
 * wait, disconnects those that do not respond to it, and moves their reads.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class LivenessMonitor {
  /** NATs and firewalls drop connections that are idle for more than a few minutes. */
  public static final Duration KEEP_WARM_INTERVAL = Duration.ofMinutes(1);

  private final ContextTimers timers;
  private final Duration keepWarmInterval;
  private final LivenessActions actions;
  private final Set<EndpointConnection> connections = new LinkedHashSet<>();
  private final LivenessContext context;
  private final IsolationDetector isolation;
  private final LostWriteDetector lostWrites;
  private @Nullable Timer warmTimer;

  /** Creates a monitor without connections. */
  public LivenessMonitor(
      ContextTimers timers,
      LivenessSettings limits,
      Duration keepWarmInterval,
      LivenessActions actions) {
    this.keepWarmInterval = keepWarmInterval;
    this.timers = timers;
    this.actions = actions;
    TickClock clock = new TickClock(timers, this::checkAll, this::isIdle);
    this.context =
        new LivenessContext(
            limits,
            clock,
            new SlowCallThreshold(),
            new SlowCallThreshold(),
            new RequestThroughput());
    this.isolation = new IsolationDetector(context, connections, actions);
    this.lostWrites = new LostWriteDetector(context, connections, actions::probeQuorum);
  }

  /**
   * Returns a monitored connection that is not ready.
   *
   * @param netty filled once the subchannel is connected
   * @param onUnresponsive runs when the member does not respond to a probe
   * @param onStreamFree runs on any thread when attempts that have waited for a stream may start
   */
  public EndpointConnection newConnection(
      Endpoint endpoint,
      Subchannel subchannel,
      NettyView netty,
      Consumer<EndpointConnection> onUnresponsive,
      Runnable onStreamFree) {
    var connection =
        new EndpointConnection(endpoint, subchannel, context, netty, onUnresponsive, onStreamFree);
    removeEnded(); // there may be no ticks that would
    connections.add(connection);
    if (warmTimer == null) {
      keepWarm();
    }
    return connection;
  }

  private void removeEnded() {
    connections.removeIf(connection -> connection.isEnded() && connection.isIdle());
  }

  private boolean isIdle() {
    return connections.stream().allMatch(EndpointConnection::isIdle);
  }

  /**
   * Probes idle connections from time to time. This keeps NATs and firewalls from dropping them,
   * and detects dropped connections before a call uses them.
   */
  private void keepWarm() {
    List<EndpointConnection> idle =
        connections.stream()
            .filter(connection -> connection.isReady() && connection.isIdle())
            .toList();
    if (!idle.isEmpty()) {
      idle.forEach(this::probe);
      context.clock().start();
    }
    warmTimer = timers.schedule(this::keepWarm, keepWarmInterval);
  }

  private void probe(EndpointConnection connection) {
    connection.liveness().probeStarted();
    actions.probe(connection);
  }

  /**
   * Records that the writes in flight may have been lost with the previous leader.
   *
   * @param hasLeader whether the next one is elected
   */
  public void leaderChanged(boolean hasLeader) {
    connections.forEach(connection -> lostWrites.leaderChanged(connection, hasLeader));
  }

  /** Stops the ticks, because the channel is closed. */
  public void stop() {
    context.clock().stop();
    Timer.stop(warmTimer);
    connections.forEach(EndpointConnection::close);
  }

  /** Ends all remaining attempts without gRPC. */
  public void endCalls() {
    connections.forEach(EndpointConnection::endCalls);
  }

  private void checkAll(int tick) {
    List<EndpointConnection> responsive = new ArrayList<>();
    for (EndpointConnection connection : connections) {
      connection.evictAttempts();
      if (connection.takeDataReceived()) {
        responsive.add(connection);
      }
    }
    RequestThroughput throughput = context.throughput();
    throughput.setBytesInFlight(
        connections.stream()
            .filter(connection -> !connection.isUnresponsive())
            .mapToLong(EndpointConnection::requestBytes)
            .sum());
    boolean isSlow = connections.stream().anyMatch(connection -> connection.isSaturated(tick));
    List<EndpointConnection> unresponsive = new ArrayList<>();
    for (EndpointConnection connection : connections) {
      checkEventLoop(connection);
      switch (check(connection, responsive, isSlow)) {
        case NONE -> {}
        case PROBE -> probe(connection);
        case PROBE_OTHERS ->
            connections.stream().filter(EndpointConnection::isFree).forEach(this::probe);
        case DISCONNECT -> unresponsive.add(connection);
      }
      if (connection.isOpen() && connection.liveness().isHealthCheckDue()) {
        actions.checkHealth(connection);
      }
      isolation.check(connection, tick);
      lostWrites.check(connection, tick);
    }
    updateSuspicion(tick);
    for (EndpointConnection connection : unresponsive) {
      if (connection.isUnresponsive()) {
        actions.probe(connection); // probes time out, and one must be there when it continues
      } else {
        connection.attempts().forEach(stream -> throughput.requestLost(stream.requestBytes()));
        connection.unresponsive();
      }
    }
    removeEnded();
  }

  /** Gives a probe more time while the event loop of its connection does not keep up. */
  private static void checkEventLoop(EndpointConnection connection) {
    if (connection.liveness().isProbing()) {
      connection.liveness().observeEventLoop(connection.pulse().pollStalled());
    }
  }

  /**
   * Checks one connection.
   *
   * @param responsive the connections on which data has arrived since the last tick
   * @param isSlow whether a large response saturates the network to any member. If all members
   *     share that network, quiet ones may only be waiting for capacity
   */
  private LivenessState.LivenessAction check(
      EndpointConnection connection, Collection<EndpointConnection> responsive, boolean isSlow) {
    boolean isBlocked =
        connection.isBlocked(); // other calls wait until the blocking request is done
    boolean hasCalls = connection.isResponseDue() && !isBlocked;
    boolean hasStreams = false;
    for (AttemptStream stream : connection.attempts()) {
      hasCalls |= stream.kind() != CallAttempt.Kind.STREAM && !isBlocked;
      hasStreams |= stream.kind() == CallAttempt.Kind.STREAM;
    }
    boolean isDataReceived = responsive.contains(connection);
    boolean isDataReceivedElsewhere = responsive.size() > (isDataReceived ? 1 : 0);
    boolean isComparable = !isSlow && connection.isOpen(); // or else it cannot be probed
    return connection
        .liveness()
        .tick(
            isDataReceived,
            hasCalls,
            hasStreams,
            isDataReceivedElsewhere,
            isComparable,
            context.throughput().ticksInFlight());
  }

  private void updateSuspicion(int tick) {
    boolean isChanged = false;
    for (EndpointConnection connection : connections) {
      isChanged |= connection.updateSuspicion();
    }
    if (isChanged) {
      actions.suspicionChanged(); // before reads move, so that they find the other endpoints
    }
    connections.stream()
        .filter(EndpointConnection::isSuspect)
        .forEach(suspect -> retryReadsElsewhere(suspect, tick));
  }

  /**
   * Moves reads away from a suspect member, if another one can serve them. A read moves only once
   * for a suspicion, or it would never finish while all members stall in turn.
   */
  private void retryReadsElsewhere(EndpointConnection suspect, int tick) {
    for (AttemptStream stream : suspect.attempts()) {
      if (stream.mayMove(tick)
          && stream.attempt().earlierEvictions() == 0
          && actions.canServe(stream.attempt().request().requiredMember())) {
        stream.evict(
            Status.UNAVAILABLE.withDescription(
                "the member has not responded to a probe yet, but another endpoint has"));
      }
    }
  }
}
