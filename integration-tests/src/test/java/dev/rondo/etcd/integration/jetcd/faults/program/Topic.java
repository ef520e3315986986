package dev.rondo.etcd.integration.jetcd.faults.program;

/** What a {@link Note} is about. */
public enum Topic {
  // Calls.
  PUT,
  DELETE,
  TXN,
  GET,
  GRANT,
  REVOKE,
  TIME_TO_LIVE,
  KEEP_ALIVE_ONCE,
  LOCK,
  UNLOCK,
  CAMPAIGN,
  PROCLAIM,
  LEADER,
  RESIGN,

  // What should be true at the end of a round.
  MIRROR_IS_COMPLETE,
  WORKER_IS_REGISTERED,
  ONE_HOLDS_AT_A_TIME,
  CANCELLED_LOCK_IS_FREE,
  OBSERVER_IS_INFORMED,

  // Which callbacks have reported trouble.
  WATCH_CALLBACKS,
  OBSERVER_CALLBACKS,
  SHORT_LEASE_CALLBACKS,
  LONG_LEASE_CALLBACKS
}
