package dev.rondo.etcd.balancer.health;

/**
 * The members that a read passes through. Latency is measured separately for each path, because a
 * member may be fast on one path and slow on the other.
 */
public enum ReadPath {
  /** Only the connected member is involved, as for serializable reads and watches. */
  LOCAL,
  /** The member also has to contact the leader and its quorum, as for linearizable reads. */
  QUORUM
}
