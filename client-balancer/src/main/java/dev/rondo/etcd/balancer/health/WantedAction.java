package dev.rondo.etcd.balancer.health;

/**
 * An action that the {@link Judge} requests or permits for one member. The more an action costs,
 * the more evidence the judge requires for it.
 */
public enum WantedAction {
  /** Send a status probe, which shows whether the member responds and who the leader is. */
  PROBE_STATUS,
  /**
   * Send a gRPC health check, which shows whether the member's process is running. Unlike a status
   * probe, it does not wait for the disk.
   */
  CHECK_HEALTH,

  /**
   * Send a quorum probe (a linearizable read), because a request is overdue or a verdict needs to
   * be checked.
   */
  PROBE_QUORUM,
  /**
   * Send no new plain writes on the connection, because it has stopped answering. A write that is
   * held back can still go to another member, or fail as not applied.
   */
  HOLD_WRITES,

  /** Tell the member's streams that their data may be out of date. */
  MARK_STALE,
  /**
   * Advise the owners of the member's streams to fail over. Each watch then has to resume
   * elsewhere.
   */
  FAIL_OVER_STREAMS,
  /**
   * Force the streams that have stayed at the member despite the advice to fail over. Only stranded
   * watches, which could not resume elsewhere, may still stay.
   */
  EVICT_STREAMS,
  /** Retry waiting logins on another member, at the cost of another password hash. */
  FAIL_OVER_LOGINS,
  /**
   * Abandon the connection: route no more calls to it, and fail over its streams and all of its
   * attempts that can be retried. The connection is closed once no other call or stranded watch is
   * waiting on it.
   */
  DISCONNECT,
  /**
   * After the disconnect, also give up the calls that are costly or impossible to retry, except for
   * writes. This requires that another member responds and TCP has had time to retransmit, or that
   * the connection's event loop has stopped. A blocked event loop at first only postpones the
   * disconnect, and counts as stopped after {@code Limits.fallbackDisconnect}.
   */
  GIVE_UP_CALLS,
  /**
   * After the disconnect, also give up the writes that have already been sent, because the cluster
   * works without this member or the connection's event loop has stopped. Their outcome is then
   * unknown.
   */
  GIVE_UP_WRITES,

  /** Cancel the stranded watches too, because the member is unlikely to recover. They then end. */
  GIVE_UP_WATCHES
}
