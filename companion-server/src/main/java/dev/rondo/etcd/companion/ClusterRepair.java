package dev.rondo.etcd.companion;

import static dev.rondo.etcd.companion.CompanionCluster.DEFAULT_TIMEOUT;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Ends the faults that a test has left in a cluster. Thread-safe. */
final class ClusterRepair {
  private final CompanionCluster cluster;
  private final Set<CompanionMember> removed = new HashSet<>();

  ClusterRepair(CompanionCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns when all members are up, healed and ready, except those that a client has removed. */
  synchronized void run() {
    for (var member : cluster.members()) {
      member.resume();
      if (cluster.faults().hasFault(member.id()) || !member.snapshot(false).slowness().isZero()) {
        member.heal();
      }
    }
    for (var member : cluster.members()) {
      if (!member.isRunning() && !removed.contains(member)) {
        member.restart();
      }
    }
    cluster.await("the member list", DEFAULT_TIMEOUT, this::killRemoved);
    cluster.awaitReady(DEFAULT_TIMEOUT);
  }

  /**
   * A member that was removed while it was down does not know that, and never gets ready.
   *
   * @return false if there is no leader to ask yet
   */
  private boolean killRemoved() {
    List<Long> listed;
    try {
      listed = InitialMembers.ids(cluster.memberList());
    } catch (IllegalStateException e) {
      return false;
    }
    for (var member : cluster.members()) {
      if (!listed.contains(member.id())) {
        removed.add(member);
        synchronized (member) { // it may stop by itself at this moment
          if (member.isRunning()) {
            member.kill();
          }
        }
      }
    }
    return true;
  }
}
