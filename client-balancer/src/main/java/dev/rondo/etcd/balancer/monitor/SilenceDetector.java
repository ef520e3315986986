package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.LivenessState;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.limits.Uploads;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds members that do not respond. It probes those that are quiet while a response is due, and
 * has those disconnected that do not respond to the probe. {@link LivenessState} has the times.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class SilenceDetector {
  /** At 1 Mbit/s, these take the usual timeout of a probe. */
  private static final int CROWDING_BYTES = 64_000;

  private final Collection<MonitoredConnection> members; // a live view
  private final Set<EndpointConnection> responsive = new HashSet<>(); // since the last tick
  private final List<MonitoredConnection> unresponsive = new ArrayList<>();

  SilenceDetector(Collection<MonitoredConnection> members) {

    this.members = members;
  }

  /** Probes a member, which counts as silent until any data arrives. */
  static void probe(MonitoredConnection member) {
    member.health().liveness().probeStarted();
    member.prober().status();
  }

  /** Counts a tick for all members. */
  void check(int tick) {
    responsive.clear();
    boolean isSaturated = false;
    for (MonitoredConnection member : members) {
      isSaturated |= member.connection().isSaturated(tick);
      if (member.health().takeDataReceived()) {
        responsive.add(member.connection());
      }
    }
    for (MonitoredConnection member : members) {
      check(member, isSaturated);
      LivenessState liveness = member.health().liveness();
      if (liveness.awaitsQuorumElsewhere() && member.connection().hasPlainWrites()) {
        seekQuorum(member, tick - liveness.ticksSinceProbe());
      }
    }
  }

  /**
   * Finds out whether the cluster works without a member, which may be a leader that only pauses.
   */
  private void seekQuorum(MonitoredConnection silent, int since) {
    for (MonitoredConnection other : members) {
      if (other.equals(silent) || other.health().isLeaderless()) {
        continue;
      }
      if (other.health().quorum().isSettledSince(since)) {
        silent.health().liveness().quorumShownElsewhere();
      } else {
        other.prober().quorum();
      }
    }
  }

  /**
   * Checks one member.
   *
   * @param isSaturated whether a large response saturates the network to any member. If all members
   *     share that network, quiet ones may only be waiting for capacity
   */
  private void check(MonitoredConnection member, boolean isSaturated) {
    LivenessState liveness = member.health().liveness();
    if (liveness.isProbing()) {
      liveness.observeEventLoop(member.pulse().pollStalled());
      liveness.setLineCrowded(isLineCrowded(member.connection()));
    }
    switch (tick(member.connection(), isSaturated)) {
      case NONE -> {}
      case PROBE -> probe(member);
      case PROBE_OTHERS -> probeAll();
      case DISCONNECT -> unresponsive.add(member);
    }
    if (liveness.isProbing()) {
      member.prober().status(); // probes time out, and one must be there when the member continues
    }
    if (member.connection().isOpen() && liveness.tryStartHealthCheck()) {
      member.prober().healthCheck();
    }
  }

  /**
   * The large requests to the quiet member itself do not count, because they have their allowance.
   */
  private boolean isLineCrowded(EndpointConnection quiet) {
    long bytes = 0;
    for (MonitoredConnection member : members) {
      EndpointConnection each = member.connection();
      if (each.isReady()) {
        bytes +=
            each.lateRequestBytes()
                .filter(size -> each != quiet || size <= Uploads.MAX_SMALL_BYTES)
                .sum();
      }
    }
    return bytes > CROWDING_BYTES;
  }

  private void probeAll() {
    for (MonitoredConnection member : members) {
      if (member.connection().isFree()) {
        member.health().liveness().comparisonStarted();
        member.prober().status();
      }
    }
  }

  private LivenessState.LivenessAction tick(EndpointConnection connection, boolean isSaturated) {
    MemberHealth health = connection.health();
    boolean hasCalls = health.isResponseDue();
    for (AttemptStream stream : connection.attempts()) {
      hasCalls |=
          stream.kind() == CallAttempt.Kind.LOGIN
              ? LoginPatience.nanosUntilProbe(stream, health) <= 0
              : stream.kind() != CallAttempt.Kind.STREAM;
    }
    boolean isDataReceived = responsive.contains(connection);
    boolean isDataReceivedElsewhere = responsive.size() > (isDataReceived ? 1 : 0);
    boolean isComparable = !isSaturated && connection.isOpen(); // or else it cannot be probed
    return health
        .liveness()
        .tick(
            isDataReceived,
            hasCalls && !health.isDefragmenting(),
            isDataReceivedElsewhere,
            isComparable,
            health.uploads().allowance());
  }

  /** Disconnects the members that the last check has found. */
  void disconnect() {
    for (MonitoredConnection member : unresponsive) {
      if (!member.connection().isUnresponsive()) {
        member.onUnresponsive().run();
      }
    }
    unresponsive.clear();
  }
}
