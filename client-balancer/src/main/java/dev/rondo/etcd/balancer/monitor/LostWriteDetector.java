package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.HealthContext;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * Evicts writes that a healthy member waits for in vain. Raft does not tell a follower that a
 * forwarded write was dropped, so etcd would respond only after its own timeout of seven seconds.
 * {@link PendingWrite} says when a write counts as lost.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class LostWriteDetector {

  private final HealthContext context;
  private final Collection<EndpointConnection> connections; // a live view
  private final Consumer<EndpointConnection> probeQuorum;

  LostWriteDetector(
      HealthContext context,
      Collection<EndpointConnection> connections,
      Consumer<EndpointConnection> probeQuorum) {
    this.connections = connections;
    this.context = context;
    this.probeQuorum = probeQuorum;
  }

  void leaderChanged(EndpointConnection connection, boolean hasLeader) {
    for (AttemptStream stream : connection.attempts()) {
      PendingWrite write = stream.attempt().write();
      if (write != null) {
        write.leaderChanged();
        if (hasLeader) {
          write.leaderElected(connection.now());
        }
      }
    }
  }

  void check(EndpointConnection connection, int tick) {
    EndpointConnection witness = witness(connection);
    if (!witness.isFree() || connection.isSaturated(tick)) {
      return;
    }
    int uploadTicks = connection.health().uploads().allowance();
    boolean isProbeDue = false;
    for (AttemptStream stream : connection.attempts()) {
      PendingWrite write = stream.attempt().write();
      if (write != null && stream.kind() == CallAttempt.Kind.LOGIN && !connection.isEnded()) {
        if (!LoginPatience.mayBeLost(stream)) {
          continue;
        }
        write.leaderChanged(); // without a token, the client may learn of no leader
      }
      if (write == null
          || !write.isOverdue(waited(stream, uploadTicks, tick), context.slowReads().ticks())) {
        continue;
      }
      write.tick(tick, witness.health().quorum().successfulProbeStart());
      isProbeDue |= write.isProbeDue(tick);
    }
    if (isProbeDue) {
      probeQuorum.accept(witness);
    }
  }

  /** A member that is stopping accepts no more probes, so another one stands in for it. */
  private EndpointConnection witness(EndpointConnection connection) {
    return connection.isEnded()
            && !connection.isUnresponsive()
            && !connection.health().isDefragmenting()
        ? connections.stream().filter(EndpointConnection::isFree).findFirst().orElse(connection)
        : connection;
  }

  /**
   * Returns the ticks since the request should have arrived; 0 before it is sent, and once the
   * response begins. Later uploads count too, because they slow a large request down, while probes
   * get past it.
   */
  private static int waited(AttemptStream stream, int uploadTicks, int tick) {
    return stream.isUnanswered()
        ? Math.min(stream.waited(tick), stream.age(tick) - uploadTicks)
        : 0;
  }
}
