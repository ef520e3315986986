package dev.rondo.etcd.simulation.member;

/**
 * What a restore gives a cluster anew.
 *
 * @param indexOffset what Raft's index adds to the length of the simulated log
 */
record ClusterOrigin(long clusterId, int indexOffset, int restores) {
  static ClusterOrigin of(ClusterSetup setup) {
    return new ClusterOrigin(0xc1, setup.age(), 0);
  }

  static ClusterOrigin foreign(ClusterSetup setup) {
    return new ClusterOrigin(0xf0, setup.age(), 0);
  }

  /** Raft's log begins anew, however many entries have led to the backup. */
  ClusterOrigin restored(int entries, boolean hasNewId) {
    return new ClusterOrigin(hasNewId ? clusterId + 1 : clusterId, -entries, restores + 1);
  }
}
