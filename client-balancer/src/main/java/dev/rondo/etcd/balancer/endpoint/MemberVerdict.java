package dev.rondo.etcd.balancer.endpoint;

/**
 * What the client thinks of a member. A verdict belongs to one connection, and ends with it, or as
 * soon as the member responds as it should. The manual's page "When a member fails" explains how
 * the client reacts to each kind of failure.
 */
public enum MemberVerdict {
  /** Nothing speaks against the member. */
  HEALTHY,
  /** It answers reads later than other members; see {@link PickPolicy#QUICKEST}. */
  SLOW,
  /** This client has asked it to defragment its store, and it responds to nothing until then. */
  DEFRAGMENTING,
  /** It has not confirmed a heartbeat for two seconds, and no other member has done better. */
  STALE,
  /** It sees no leader, or lets a write and a probe wait. No other member has done better. */
  NO_QUORUM,
  /**
   * The member does not have the same data as the others. Either it does not answer linearizable
   * reads while other members do, or etcd has raised the {@code CORRUPT} alarm for it. The reason
   * beside the verdict says which.
   */
  BEHIND,
  /** It cannot confirm a quorum, while other members can. */
  ISOLATED,
  /** It does not respond to a probe, while another member does. */
  SILENT,
  /** The endpoint has no connection, so there is no member to judge. */
  NOT_CONNECTED
}
