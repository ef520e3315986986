package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.health.ClusterHealth;
import dev.rondo.etcd.balancer.health.ConnectionState;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Drives fault detection and failover for all connections of one gRPC channel.
 *
 * <p>While any response is outstanding, the monitor runs at every {@linkplain Limits#TICK tick}. It
 * lets {@link ClusterHealth} judge all members, and then acts on the results: it runs the {@link
 * ProbeSchedule}, fails over calls and streams, and disconnects unresponsive members.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class HealthMonitor {
  private final LivenessSettings settings;
  private final MonitoredBalancer balancer;
  private final List<ConnectedMember> members = new ArrayList<>();
  private final TickClock clock;
  private final ClusterHealth cluster;
  private final CallFailover calls;
  private final StreamFailover streams;
  private final LatencyMonitor latency;

  /** Creates a monitor without connections. */
  public HealthMonitor(
      ContextTimers timers, LivenessSettings settings, MonitoredBalancer balancer) {
    this.settings = settings;
    this.balancer = balancer;
    this.clock = new TickClock(timers, this::tick);
    this.calls = new CallFailover(timers.scheduler(), balancer);
    this.streams = new StreamFailover(timers.scheduler(), balancer);
    this.latency = new LatencyMonitor(timers, calls, this::measure, balancer);
    this.cluster = new ClusterHealth(settings, clock, latency);
  }

  /** Creates the object that holds the evidence and the verdict for a new connection. */
  public MemberHealth newHealth() {
    return new MemberHealth(cluster);
  }

  /**
   * Starts monitoring a connection. The connection is dropped from the monitor once it has ended
   * and no attempt is left on it.
   */
  public void add(ConnectedMember member) {
    members.removeIf(ConnectedMember::isOver); // an idle client has no ticks that do this
    members.add(member);
  }

  /**
   * Sets the connections whose latencies are compared, and whose overdue reads are hedged.
   *
   * @param voters the subset of {@code all} that leads to voting members
   */
  public void compareLatency(List<EndpointConnection> all, List<EndpointConnection> voters) {
    latency.update(all, voters);
  }

  /** Handles an etcd election; see {@link EndpointConnection#leaderChanged}. */
  public void leaderChanged(boolean hasLeader) {
    members.forEach(member -> member.connection().leaderChanged(hasLeader));
    calls.leaderChanged();
  }

  /** Returns all monitored members, including those whose connection is opening or has ended. */
  List<ConnectedMember> members() {
    return members;
  }

  LivenessSettings settings() {
    return settings;
  }

  LatencyMonitor latency() {
    return latency;
  }

  /** Schedules a tick, so that the members are judged even if no response is outstanding. */
  public void recheck() {
    clock.start();
  }

  /**
   * Returns whether a write is in flight on any connection, including a connection whose member has
   * been disconnected.
   */
  boolean hasWrites() {
    return members.stream().anyMatch(member -> member.connection().has(AttemptStream::isWrite));
  }

  private long tick() {
    Map<MemberHealth, ConnectionState> states = new LinkedHashMap<>();
    members.forEach(member -> states.put(member.health(), member.poll()));
    long pause = cluster.judge(states);

    List<ConnectedMember> judged = List.copyOf(members); // callbacks may add a connection
    balancer.onJudged().run();
    boolean isChanged = false;
    for (ConnectedMember member : judged) {

      isChanged |= member.health().takeVerdictChange();
    }
    if (isChanged) {
      balancer.onVerdictChanged().run(); // update routing first, so that retries avoid the member
    }
    judged.forEach(this::failOverCalls);
    streams.check(judged);
    for (ConnectedMember member : judged) {
      if (member.health().wants(WantedAction.DISCONNECT) && !member.connection().isUnresponsive()) {
        member.disconnect();
      }
      pause = member.connection().needsTicks() ? 0 : pause;
    }
    members.removeIf(ConnectedMember::isOver);
    return pause;
  }

  private void failOverCalls(ConnectedMember member) {
    member.connection().evictAttempts();
    calls.check(member.connection(), member.connection().isEnded() ? standIn(member) : member);
  }

  /**
   * Returns a usable connection on which to send probes in place of one that has ended, or {@code
   * ended} itself if there is none. A connection can end while calls are still in flight on it: a
   * member that is shutting down accepts no new requests, and nginx retires a connection after
   * 1,000 requests.
   */
  private ConnectedMember standIn(ConnectedMember ended) {
    return members.stream().filter(other -> other.connection().isFree()).findFirst().orElse(ended);
  }

  private void measure(EndpointConnection connection, ReadPath path) {
    members.stream()
        .filter(member -> member.connection() == connection)
        .forEach(
            member -> {
              member.sender().expectResponse();
              switch (path) {
                case LOCAL -> member.prober().roundTrip();
                case QUORUM -> member.quorum().probe();
              }
            });
  }

  /** Stops permanently, because the channel is closed. */
  public void stop() {
    clock.stop();

    members.forEach(member -> member.connection().close());
    latency.stop();
  }

  /** Fails all remaining attempts directly, without waiting for gRPC to end them. */
  public void endCalls() {
    members.forEach(member -> member.connection().endCalls());
  }
}
