package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.latency.ReadPath;

/** Which of the connected members can serve an attempt. */
public enum RequiredMember {
  /** For writes, which the leader serves. Any other voter forwards them to it. */
  LEADER,
  /** For linearizable reads. Any voter serves them, after it has asked the leader. */
  QUORUM,
  /** For streams, and for other requests that a voter serves alone but a learner refuses. */
  VOTERS,
  /** For serializable reads of keys, which every member serves alone, even a learner. */
  ANY;

  /** Returns the path on which a member must be quick to get such an attempt. */
  public ReadPath path() {
    return this == LEADER || this == QUORUM ? ReadPath.QUORUM : ReadPath.LOCAL;
  }
}
