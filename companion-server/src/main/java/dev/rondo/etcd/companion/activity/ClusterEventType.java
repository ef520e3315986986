package dev.rondo.etcd.companion.activity;

/**
 * The type of a {@link ClusterEvent}, which says what happened to a member. Later versions may add
 * constants.
 */
public enum ClusterEventType {
  /** The member started or restarted. */
  STARTED,
  /**
   * The member was killed. If it was paused or was the leader, that state ends too, without a
   * separate event.
   */
  KILLED,
  /**
   * The member was stopped, or was removed from the cluster. If it was paused or was the leader,
   * that state ends too, without a separate event.
   */
  STOPPED,
  /** The member was paused. */
  PAUSED,
  /** The member was resumed after a pause. */
  RESUMED,
  /** The member was partitioned from the other members. */
  ISOLATED,
  /** A console action added a delay to all traffic between the member and the other members. */
  DELAYED,
  /**
   * The member was healed, which ends its isolation, the delay of its responses to clients, and the
   * faults on its links to and from other members.
   */
  HEALED,
  /** The member became the leader. */
  ELECTED,
  /**
   * The member noticed that it is no longer the leader. This can happen after a new leader has
   * already been elected.
   */
  DEPOSED,
  /** The member began to delay its responses to clients, or the length of that delay changed. */
  SLOWED
}
