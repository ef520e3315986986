package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.balancer.liveness.LivenessContext;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import io.grpc.Status;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * Moves slow reads away from a member that cannot serve them. Slow reads start quorum probes of all
 * members. If their own member does not confirm a quorum and another one does, they are evicted.
 * Reads stay while a large response is arriving on their connection, and while there is no leader,
 * because no other endpoint could serve them.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class SlowReadMover {
  private final LivenessContext context;
  private final Collection<EndpointConnection> connections; // a live view
  private final Consumer<EndpointConnection> probeQuorum;
  private final int probeTicks;

  SlowReadMover(
      LivenessContext context,
      Collection<EndpointConnection> connections,
      Consumer<EndpointConnection> probeQuorum) {
    this.context = context;
    this.connections = connections;
    this.probeQuorum = probeQuorum;
    this.probeTicks = context.limits().probeTimeoutTicks();
  }

  void check(EndpointConnection connection, int tick) {
    if (connection.isSaturated(tick)) {
      return;
    }
    int limit = context.slowReads().ticks() + context.throughput().ticksInFlight();
    int suspicious = limit - probeTicks;
    boolean isSuspected = false;
    boolean isStuck = isStuck(connection, tick);
    for (AttemptStream stream : connection.attempts()) {
      if (!stream.mayMove(tick)) {
        continue;
      }
      isSuspected |= stream.age(tick) >= suspicious;
      if (isStuck && stream.age(tick) >= limit) {
        stream.evict(
            Status.UNAVAILABLE.withDescription(
                "the member cannot serve reads, but other endpoints can"));
      }
    }
    if (isSuspected) {
      connections.stream()
          .filter(each -> each.isReady() && tick - each.quorum().confirmedAt() >= probeTicks)
          .forEach(probeQuorum);
    }
  }

  /**
   * Returns whether the member has failed to confirm a quorum for too long, while another one has
   * confirmed it.
   */
  private boolean isStuck(EndpointConnection connection, int tick) {
    int since = connection.quorum().missingSince();
    return since >= 0
        && tick - since >= probeTicks
        && connections.stream()
            .anyMatch(
                each ->
                    each != connection && each.isReady() && each.quorum().confirmedAt() >= since);
  }
}
