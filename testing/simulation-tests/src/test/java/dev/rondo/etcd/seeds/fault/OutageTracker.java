package dev.rondo.etcd.seeds.fault;

import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Logs the times in which one process reaches no member that is part of a quorum. After a restore
 * with a new cluster ID, the process first has to reach all members for long enough to accept that
 * ID.
 */
public final class OutageTracker {
  private final SimulatedCluster cluster;
  private final FaultLog log;
  private final SimulatedProcess process;
  private final Duration reconnect;
  private final Duration idCheck;
  private @Nullable LoggedFault outage;
  private boolean isSwitchPending;

  /**
   * Creates a tracker.
   *
   * @param reconnect how long after its fault a member counts as reached
   * @param idCheck how long the client needs at all members to accept a new cluster ID
   */
  public OutageTracker(
      SimulatedCluster cluster,
      FaultLog log,
      SimulatedProcess process,
      Duration reconnect,
      Duration idCheck) {
    this.cluster = cluster;
    this.log = log;
    this.process = process;
    this.reconnect = reconnect;
    this.idCheck = idCheck;
  }

  /** Records a restore with a new cluster ID, which the client checks at all its endpoints. */
  public void clusterIdChanged() {
    isSwitchPending = true;
  }

  /** Records that the client has accepted the new cluster ID. */
  public void clientSwitched() {
    isSwitchPending = false;
  }

  /** Begins or ends an outage, by the present state of the cluster. */
  public void update() {
    isSwitchPending &=
        !cluster.members().stream().allMatch(member -> hasServedFor(member, idCheck));
    boolean isServed =
        !isSwitchPending
            && cluster.members().stream().anyMatch(member -> hasServedFor(member, reconnect));
    if (!isServed && outage == null) {
      outage = log.begin(FaultEffect.OUTAGE, null, process);
    } else if (isServed && outage != null) {
      outage.endAt(cluster.loop().now());
      outage = null;
    }
  }

  private boolean hasServedFor(SimulatedMember member, Duration time) {
    return cluster.consensus().isInQuorum(member)
        && log.since(cluster.loop().now() - time.toNanos(), process)
            .noneMatch(
                fault ->
                    fault.concerns(member)
                        && fault.isAnyOf(FaultEffect.BROKEN, FaultEffect.SILENT, FaultEffect.HUNG));
  }
}
