package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.HealthContext;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.SlowCallThreshold;
import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.probe.MemberProber;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Judges all members at each tick, while a response is due. The detectors compare the members and
 * ask for probes, each {@link MemberHealth} gives its verdict, and attempts leave their members as
 * the {@link RoutingRules} say.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class HealthMonitor {
  /** NATs and firewalls drop connections that are idle for more than a few minutes. */
  public static final Duration KEEP_WARM_INTERVAL = Duration.ofMinutes(1);

  private final ContextTimers timers;
  private final Duration keepWarmInterval;
  private final MonitorListener listener;
  private final Map<EndpointConnection, MonitoredConnection> members = new LinkedHashMap<>();
  private final Set<EndpointConnection> connections = members.keySet();
  private final HealthContext context;
  private final SilenceDetector silence;
  private final Heartbeat heartbeat;
  private final TickPause pause;
  private final OverdueWriteDetector overdueWrites;
  private final LagDetector lag;
  private final LostWriteDetector lostWrites;
  private final LatencyMonitor latency;
  private final CallMover calls;
  private final StreamMover streams;
  private @Nullable Timer warmTimer;

  /** Creates a monitor without connections. */
  public HealthMonitor(
      ContextTimers timers,
      LivenessSettings limits,
      Duration keepWarmInterval,
      MonitorListener listener) {
    this.keepWarmInterval = keepWarmInterval;
    this.timers = timers;
    this.listener = listener;
    this.heartbeat = new Heartbeat(timers.scheduler(), limits.heartbeat());
    this.pause = new TickPause(timers, connections, heartbeat, this::resumeTicks);
    TickClock clock = new TickClock(timers, this::tick, pause::tryStart);
    this.context =
        new HealthContext(limits, clock, new SlowCallThreshold(), new SlowCallThreshold());
    this.silence = new SilenceDetector(members.values());
    this.overdueWrites = new OverdueWriteDetector(context, connections);
    this.lag = new LagDetector(context, members.values());
    this.calls = new CallMover(timers.scheduler(), listener);
    this.streams = new StreamMover(timers.scheduler(), lag, listener);

    this.lostWrites = new LostWriteDetector(context, connections, this::probeQuorum);
    this.latency = new LatencyMonitor(timers, calls, this::measure, listener::onEvent);
  }

  /** Returns the health for a new connection. */
  public MemberHealth newHealth() {
    return new MemberHealth(context);
  }

  /** Monitors a connection until it has ended. */
  public void add(MonitoredConnection member) {
    removeEnded(); // there may be no ticks that would
    members.put(member.connection(), member);
    if (warmTimer == null) {
      keepWarm();
    }
  }

  private void removeEnded() {
    connections.removeIf(connection -> connection.isEnded() && TickPause.isIdle(connection));
  }

  /** Compares the latency of these connections from now on, and copies their late reads. */
  public void compareLatency(List<EndpointConnection> all, List<EndpointConnection> voters) {
    latency.update(all, voters);
  }

  /**
   * Records that the writes in flight may have been lost with the previous leader.
   *
   * @param hasLeader whether the next one is elected
   */
  public void leaderChanged(boolean hasLeader) {
    for (EndpointConnection connection : connections) {
      lostWrites.leaderChanged(connection, hasLeader);
      if (hasLeader) {
        connection.endAllowances();
        connection.health().setLeaderless(false); // one that still sees none will say so again
        connection.health().liveness().leaderElected();
        connection.evictAttempts();
      }
    }
  }

  /** Returns whether a write is in flight, also at a member that was disconnected. */
  public boolean hasWrites() {
    for (EndpointConnection connection : connections) {
      for (AttemptStream attempt : connection.attempts()) {
        if (attempt.isWrite()) {
          return true;
        }
      }
    }
    return false;
  }

  private void resumeTicks() {
    context.clock().start();
  }

  private void tick(int tick) {
    connections.forEach(EndpointConnection::evictAttempts);

    Duration shared = SharedDelay.of(connections);
    connections.forEach(connection -> connection.health().liveness().setSharedDelay(shared));
    silence.check(tick);
    for (MonitoredConnection member : members.values()) {
      heartbeat.check(member, tick);

      overdueWrites.check(member, shared, tick);
      lostWrites.check(member.connection(), tick);
    }
    lag.check(tick);
    judge(); // before attempts leave, so that they find the other members
    for (MonitoredConnection member : members.values()) {
      calls.check(member.connection(), witness(member));
      Token doubted = member.connection().takeDoubtedToken();
      if (doubted != null) {
        member.prober().token(doubted);
      }
    }
    streams.check(List.copyOf(members.values()));
    silence.disconnect();
    removeEnded();
  }

  private MonitoredConnection witness(MonitoredConnection member) {
    return member.connection().isReady()
        ? member
        : members.values().stream()
            .filter(other -> other.connection().isReady() && other.health().isBalancer())
            .findFirst()
            .orElse(member);
  }

  private void judge() {
    boolean isChanged = false;
    for (EndpointConnection connection : connections) {
      isChanged |= connection.health().judge();
    }
    if (isChanged) {
      listener.onVerdictChanged();
    }
  }

  private void probeQuorum(EndpointConnection connection) {
    measure(connection, ReadPath.QUORUM);
  }

  private void measure(EndpointConnection connection, ReadPath path) {
    MemberProber prober = Objects.requireNonNull(members.get(connection)).prober();
    switch (path) {
      case LOCAL -> prober.roundTrip();
      case QUORUM -> prober.quorum();
    }
  }

  /**
   * Probes idle connections from time to time. This keeps NATs and firewalls from dropping them,
   * and detects dropped connections before a call uses them.
   */
  private void keepWarm() {
    for (MonitoredConnection member : members.values()) {
      if (member.connection().isReady() && isQuiet(member.connection())) {
        SilenceDetector.probe(member);
      }
    }
    if (!pause.areAllIdle()) {
      resumeTicks();
    }
    warmTimer = timers.schedule(this::keepWarm, keepWarmInterval);
  }

  private boolean isQuiet(EndpointConnection connection) {
    for (AttemptStream attempt : connection.attempts()) {
      if (attempt.kind() != CallAttempt.Kind.STREAM) {
        return false;
      }
    }
    boolean beatsMoreOften = context.limits().heartbeat().compareTo(keepWarmInterval) < 0;
    return !(beatsMoreOften && Heartbeat.isNeeded(connection));
  }

  /** Stops permanently, because the channel is closed. */
  public void stop() {
    context.clock().stop();
    Timer.stop(warmTimer);
    pause.cancel();
    connections.forEach(EndpointConnection::close);
    latency.stop();
  }

  /** Ends all remaining attempts without gRPC. */
  public void endCalls() {
    connections.forEach(EndpointConnection::endCalls);
  }
}
