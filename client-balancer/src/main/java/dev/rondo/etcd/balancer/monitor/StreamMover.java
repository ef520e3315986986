package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.routing.RoutingRules.Traffic;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.MonitoredStream;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Takes long-lived streams away from a member, as the {@link RoutingRules} say. They never move
 * back by themselves.
 *
 * <p>Streams wait before they move. That patience is zero at first. It doubles with each move, and
 * with each stall that has almost caused one, and halves in each calm minute. So streams do not
 * wander on a busy machine, or if it is they that stall each member, as a watch with a long past
 * does.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class StreamMover {
  private static final Duration CALM = Duration.ofMinutes(1);

  /** The time in which a member that has had streams is overtaken. */
  private static final class Episode {
    final int start;
    final int patience;
    final MoveAdvice advice = new MoveAdvice();

    Episode(int start, int patience) {
      this.start = start;
      this.patience = patience;
    }
  }

  private final Scheduler scheduler;
  private final LagDetector lag;
  private final MonitorListener balancer;
  private final Map<EndpointConnection, Episode> episodes = new HashMap<>();
  private int patience; // in ticks
  private long patienceSince; // not in ticks, which pause while streams are quiet

  StreamMover(Scheduler scheduler, LagDetector lag, MonitorListener balancer) {
    this.scheduler = scheduler;
    this.lag = lag;
    this.balancer = balancer;
  }

  void check(MonitoredConnection member, int tick) {
    EndpointConnection connection = member.connection();
    if (scheduler.since(patienceSince).compareTo(CALM) >= 0) {
      setPatience(patience / 2);
    }
    if (!connection.isReady()) {
      return;
    }
    boolean isOvertaken = RoutingRules.isOvertaken(member.health().verdict());
    if (!isOvertaken) {
      recovered(connection, tick);
    }
    for (AttemptStream attempt : connection.attempts()) {
      MonitoredStream stream = attempt.attempt().monitoredStream();
      if (stream != null) {
        stream.setStale(member.freshness().isStale() || stream.progress().isStale(tick));
        if (isOvertaken) {
          move(member, attempt, stream, tick);
        }
      }
    }
  }

  private void move(
      MonitoredConnection member, AttemptStream attempt, MonitoredStream stream, int tick) {
    Episode episode =
        episodes.computeIfAbsent(member.connection(), absent -> new Episode(tick, patience));
    if (tick - episode.start < episode.patience
        || !isStillLate(member)
        || !mustLeave(member, stream)) {
      return;
    }
    MemberHealth health = member.health();
    Status why =
        Status.UNAVAILABLE.withDescription(
            "moved away from the member: " + health.reason(health.verdict()));
    if (!episode.advice.wasGiven()) {
      growPatience();
    }
    Runnable move =
        () -> {
          if (RoutingRules.isOvertaken(health.verdict())) { // the owner may have taken its time
            attempt.attempt().evict(why);
          }
        };
    episode.advice.give(attempt, stream, tick, move);
    MoveAdvice.enforce(attempt, member.freshness().awaitedTicks(), why);
  }

  /** A verdict outlasts the stall that has caused it, and this client may have caused the stall. */
  private boolean isStillLate(MonitoredConnection member) {
    MemberHealth health = member.health();
    return (health.verdict() == MemberVerdict.SILENT || lag.isLate(member))
        && !health.liveness().isEventLoopStalled();
  }

  /** Another member would only forward renewals to the leader, and one at a time. */
  private boolean mustLeave(MonitoredConnection member, MonitoredStream stream) {
    long leader = balancer.leaderId();
    boolean isLeader = leader != 0 && leader == member.connection().member().memberId();
    return !(stream.isRenewal() && isLeader)
        && RoutingRules.mustLeave(
            Traffic.STREAM,
            member.health().verdict(),
            balancer.targets().verdicts(RequiredMember.VOTERS));
  }

  /** An episode that was much shorter than the patience shows that the patience is enough. */
  private void recovered(EndpointConnection connection, int tick) {
    Episode over = episodes.remove(connection);
    if (over != null && !over.advice.wasGiven() && 2 * (tick - over.start) >= patience) {
      growPatience();
    }
  }

  private void growPatience() {
    setPatience(Math.min(2 * patience + 2, LivenessSettings.ticks(CALM)));
  }

  /** Forgets all other connections. */
  void retain(Set<EndpointConnection> connections) {
    episodes.keySet().retainAll(connections);
  }

  private void setPatience(int ticks) {
    patience = ticks;
    patienceSince = scheduler.nanoTime();
  }
}
