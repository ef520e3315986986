package dev.rondo.etcd.balancer.health;

/**
 * What the {@link Judge} asks for, or allows, at one member. The more an action costs, the more
 * proof it needs.
 */
public enum WantedAction {
  /** Ask whether it is alive, and who leads. */
  PROBE_STATUS,
  /** Ask whether its process runs, because the status also waits for its disk. */
  CHECK_HEALTH,
  /** Send a linearizable read for the sake of quiet streams. */
  HEARTBEAT,
  /** Send a linearizable read, because something waits. */
  PROBE_QUORUM,
  /** Tell streams that their data may be old. */
  MARK_STALE,
  /** Advise streams to leave. That costs a resume. */
  MOVE_STREAMS,
  /** End those that have stayed. */
  EVICT_STREAMS,
  /** Send logins elsewhere. That costs another password hash. */
  MOVE_LOGINS,
  /** End the connection, and all calls that can be retried. */
  DISCONNECT,
  /** After the disconnect, end the other calls too, because there is somewhere else to go. */
  GIVE_UP_CALLS,
  /**
   * The same for writes, because the cluster commits without this member. That costs their outcome.
   */
  GIVE_UP_WRITES
}
