package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.ReadPath;

/** Which of the connected members can serve an attempt. */
public enum RequiredMember {
  /** For writes, which the leader serves. Any other voting member forwards them to the leader. */
  LEADER,
  /** For linearizable reads. Any voting member serves them, after checking with the leader. */
  QUORUM,
  /**
   * For streams, and for other requests that a voting member serves locally but a learner rejects.
   */
  VOTERS,
  /** For serializable reads of keys, which every member serves locally, even a learner. */
  ANY;

  /**
   * Returns which latency matters when the picker avoids slow members for such an attempt: the
   * latency of requests that need a quorum, or of requests that the member serves locally.
   */
  public ReadPath path() {
    return this == LEADER || this == QUORUM ? ReadPath.QUORUM : ReadPath.LOCAL;
  }
}
