package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.HealthContext;
import dev.rondo.etcd.balancer.health.QuorumState;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.Collection;

/**
 * Puts the quorum of a member in doubt when a write or a login is overdue there, until a probe is
 * answered. The balancer holds new writes back from such a leader.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class OverdueWriteDetector {
  /** A write is overdue after this fraction of the time after which it is stuck. */
  private static final int OVERDUE_DIVISOR = 4;

  /** A write queues at the leader, at a follower, and at the leader again. */
  private static final int SHARED_DELAYS = 3;

  private final HealthContext context;
  private final Collection<EndpointConnection> connections; // a live view

  OverdueWriteDetector(HealthContext context, Collection<EndpointConnection> connections) {
    this.context = context;
    this.connections = connections;
  }

  void check(MonitoredConnection member, Duration sharedDelay, int tick) {
    EndpointConnection connection = member.connection();
    if (!connection.isFree() || connection.isSaturated(tick)) {
      return;
    }
    QuorumState quorum = member.health().quorum();
    int limit =
        Math.max(
            context.slowWrites().ticks() / OVERDUE_DIVISOR,
            SHARED_DELAYS * LivenessSettings.ticks(sharedDelay));
    // a busy leader confirms its quorum with each write
    if (tick - quorum.confirmedAt() >= limit
        && connections.stream().filter(EndpointConnection::isReady).count() > 1) {
      for (AttemptStream stream : connection.attempts()) {
        if (stream.isWrite() && stream.waited(tick) >= limit) {
          quorum.doubt();
        }
      }
    }
    if (member.prober().canConfirmQuorum() && hasOverdueLogin(connection, tick)) {
      quorum.doubt();
    }
    if (quorum.isInDoubt()) {
      member.prober().quorum();
    }
  }

  private static boolean hasOverdueLogin(EndpointConnection connection, int tick) {
    for (AttemptStream stream : connection.attempts()) {
      if (stream.kind() == CallAttempt.Kind.LOGIN
          && LoginPatience.doubtsQuorum(stream, connection.health(), tick)) {
        return true;
      }
    }
    return false;
  }
}
