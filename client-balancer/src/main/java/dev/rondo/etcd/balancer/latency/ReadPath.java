package dev.rondo.etcd.balancer.latency;

/** The way that a read takes. A member may be quick on one, and slow on the other. */
public enum ReadPath {
  /** To the member and back, as for serializable reads and watches. */
  LOCAL,
  /** Through the member to the leader and its quorum, as for linearizable reads. */
  QUORUM
}
