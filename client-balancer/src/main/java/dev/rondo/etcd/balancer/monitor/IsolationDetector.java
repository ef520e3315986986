package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.HealthContext;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.health.QuorumState;
import dev.rondo.etcd.balancer.routing.PickTargets;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import io.grpc.Status;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds a member that responds to the client, but has lost its peers.
 *
 * <ul>
 *   <li>An overdue write puts the quorum of its member in doubt, until a probe is answered. The
 *       balancer holds new writes back from such a leader.
 *   <li>Calls that are stuck start quorum probes of all members. If their own member does not
 *       confirm a quorum and another one does, they are evicted. They stay while a large response
 *       is arriving on their connection, and while there is no leader, because no other endpoint
 *       could serve them.
 * </ul>
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class IsolationDetector {
  /** The next leader may still commit a write, and the member may still learn of that. */
  private static final int TICKS_AFTER_ELECTION = LivenessSettings.ticks(Duration.ofSeconds(1));

  /** A write is overdue after this fraction of the time after which it is stuck. */
  private static final int OVERDUE_DIVISOR = 4;

  private static final int NEVER = Integer.MAX_VALUE;
  private static final Status CANNOT_READ =
      Status.UNAVAILABLE.withDescription("the member cannot serve reads, but other endpoints can");
  private static final Status NO_QUORUM =
      Status.UNAVAILABLE.withDescription("the member has no quorum, but other members have");

  private final HealthContext context;
  private final Collection<EndpointConnection> connections; // a live view
  private final Consumer<EndpointConnection> probeQuorum;
  private final Supplier<PickTargets> targets;
  private final int probeTicks;

  IsolationDetector(
      HealthContext context,
      Collection<EndpointConnection> connections,
      Consumer<EndpointConnection> probeQuorum,
      Supplier<PickTargets> targets) {
    this.context = context;
    this.connections = connections;
    this.probeQuorum = probeQuorum;
    this.targets = targets;
    this.probeTicks = context.limits().probeTimeoutTicks();
  }

  void check(EndpointConnection connection, int tick) {
    if (!connection.isSaturated(tick)) {
      checkOverdueWrites(connection, tick);
      checkStuckCalls(connection, tick);
    }
  }

  private void checkOverdueWrites(EndpointConnection connection, int tick) {
    if (!connection.isFree()
        || connections.stream().filter(EndpointConnection::isReady).count() < 2) {
      return;
    }
    QuorumState quorum = connection.health().quorum();
    int limit =
        context.slowWrites().ticks() / OVERDUE_DIVISOR + context.throughput().ticksInFlight();
    if (tick - quorum.confirmedAt() >= limit) { // a busy leader confirms it with each write
      for (AttemptStream stream : connection.attempts()) {
        if (stream.isWrite() && stream.age(tick) >= limit) {
          quorum.doubt();
        }
      }
    }
    if (quorum.isInDoubt()) {
      probeQuorum.accept(connection);
    }
  }

  private void checkStuckCalls(EndpointConnection connection, int tick) {
    boolean isSuspected = false;
    boolean isIsolated = isIsolated(connection, tick);
    for (AttemptStream stream : connection.attempts()) {
      int ticksLeft = ticksUntilStuck(stream, tick);
      isSuspected |= ticksLeft <= probeTicks;
      if (isIsolated && ticksLeft <= 0 && !wouldBeHeldBack(stream, tick)) {
        stream.evict(stream.isWrite() ? NO_QUORUM : CANNOT_READ);
      }
    }
    if (isSuspected) {
      connections.stream()
          .filter(
              each -> each.isReady() && tick - each.health().quorum().confirmedAt() >= probeTicks)
          .forEach(probeQuorum);
    }
  }

  /** The retry of such a write would only wait for the same leader, which may just be slow. */
  private boolean wouldBeHeldBack(AttemptStream stream, int tick) {
    return stream.isWrite() && stream.mayMove(tick) && targets.get().leader().isEmpty();
  }

  /** A write that cannot be retried is stuck only once the other members have a new leader. */
  private int ticksUntilStuck(AttemptStream stream, int tick) {
    if (stream.mayMove(tick)) {
      int limit = context.slowReads().ticks() << stream.attempt().earlierEvictions();
      return limit + context.throughput().ticksInFlight() - stream.age(tick);
    }
    PendingWrite write = stream.attempt().write();
    if (stream.kind() != CallAttempt.Kind.WRITE || write == null) {
      return NEVER;
    }
    int sinceElection = write.ticksSinceElection(tick);
    return sinceElection < 0 ? NEVER : TICKS_AFTER_ELECTION - sinceElection;
  }

  /**
   * Returns whether the member has failed to confirm a quorum for too long, while another one has
   * confirmed it.
   */
  private boolean isIsolated(EndpointConnection connection, int tick) {
    int since = connection.health().quorum().missingSince();
    return since >= 0
        && tick - since >= probeTicks
        && connections.stream()
            .anyMatch(
                each ->
                    each != connection
                        && each.isReady()
                        && each.health().quorum().isConfirmedSince(since));
  }
}
