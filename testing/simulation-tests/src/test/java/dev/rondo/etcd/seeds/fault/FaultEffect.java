package dev.rondo.etcd.seeds.fault;

/** What a client can notice of a fault. */
public enum FaultEffect {
  /** Connections break, and perhaps cannot be made again. */
  BROKEN,
  /** Connections stay open, but nothing arrives. */
  SILENT,
  /** Requests are held up, but a message of the member arrives, so its silence begins anew. */
  ONE_WAY,
  /** A member responds, but has lost its peers. */
  ISOLATED,
  /** A member responds and has a leader, but applies nothing. */
  HUNG,
  /** A member applies entries late, or hears its peers late. */
  BEHIND,
  /** A member is behind, and reports its status late. */
  SLOW_DISK,
  /** All responses of a member are late. */
  LATE,
  /** Large messages take up the bandwidth of a link. */
  TRANSFER,
  /** A proxy sends a call twice, and may refuse it. */
  REPEATED,
  /** Another term begins. */
  ELECTION,
  /** A client reaches no member that is part of a quorum. */
  OUTAGE,
  /** A client does not run. */
  PAUSED,
  /** A client has no valid token, and logs in. */
  LOGIN,
  /** A restored cluster lets the requests with a token from before wait. */
  OLD_TOKEN,
  /** Old revisions are gone. */
  COMPACTED,
  /** Keys or leases are gone, by a restore or by somebody who does not own them. */
  REMOVED
}
