package dev.rondo.etcd.balancer.endpoint;

/**
 * What the client thinks of a member. A verdict belongs to one connection, and ends with it, or as
 * soon as the member responds as it should.
 */
public enum MemberVerdict {
  /** Nothing speaks against the member. */
  HEALTHY,
  /** It answers reads later than other members; see {@link PickPolicy#QUICKEST}. */
  SLOW,
  /** This client has asked it to defragment its store, and it responds to nothing until then. */
  DEFRAGMENTING,
  /** It responds, but cannot confirm that it has a leader with a quorum. */
  NO_QUORUM,
  /** It does not respond to a probe, while another member does. */
  SILENT
}
