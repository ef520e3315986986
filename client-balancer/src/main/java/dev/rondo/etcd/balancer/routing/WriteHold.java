package dev.rondo.etcd.balancer.routing;

/**
 * A reason why new writes wait in the client although members are connected. A write that waits can
 * still go to another member, or fail as not applied, whereas a write that has been sent may end
 * with an unknown outcome. {@link PickTargets#of} decides which reasons apply.
 */
public enum WriteHold {
  /** An election is in progress, or the leader may be down or has not confirmed its role yet. */
  NO_LEADER,

  /** The leader is shutting down, and drops writes until it has transferred the leadership. */
  HANDOVER,

  /** The leader may be unable to commit, because it has lost its quorum. */
  NO_QUORUM,

  /** A connection has left a probe unanswered. Only plain writes to that connection wait. */
  UNANSWERED_PROBE;

  /** Returns whether the wait ends when the cluster has a working leader. */
  public boolean isAboutLeader() {
    return this != UNANSWERED_PROBE;
  }
}
