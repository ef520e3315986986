package dev.rondo.etcd.balancer.member;

/**
 * The reason why the client has rejected an endpoint: the member at that endpoint does not belong
 * to the cluster that the client uses, or the client cannot tell which of several clusters to use.
 */
public final class ClusterIdMismatchException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private final long clusterId;
  private final long memberId;
  private final boolean isAtLastKnownAddress;

  /**
   * Creates an exception.
   *
   * @param report what the rejected member has reported
   * @param why the clause that completes the message, such as "but the other endpoints lead to a
   *     different cluster"
   * @param isAtLastKnownAddress whether the client has reached the member at a last known address
   *     of the host, without a current answer from DNS
   */
  ClusterIdMismatchException(MemberReport report, String why, boolean isAtLastKnownAddress) {
    super("a member of cluster " + Long.toHexString(report.clusterId()) + " answers there, " + why);
    this.clusterId = report.clusterId();
    this.memberId = report.memberId();
    this.isAtLastKnownAddress = isAtLastKnownAddress;
  }

  /** Returns true if the endpoint's host may have moved, so that it may not lead to this member. */
  public boolean isAtLastKnownAddress() {
    return isAtLastKnownAddress;
  }

  /** Returns the ID of the rejected member, or 0 if the member has not reported it. */
  long memberId() {
    return memberId;
  }

  long clusterId() {
    return clusterId;
  }
}
