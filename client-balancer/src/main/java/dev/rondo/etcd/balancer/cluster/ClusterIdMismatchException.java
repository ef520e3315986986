package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.balancer.probe.MemberReport;

/** An endpoint was rejected because its member belongs to another cluster than the connection. */
public final class ClusterIdMismatchException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private final long clusterId;
  private final long memberId;

  /**
   * Creates an exception.
   *
   * @param report what the rejected member has reported
   * @param why the reason for the rejection, as the end of a sentence
   */
  ClusterIdMismatchException(MemberReport report, String why) {
    super("a member of cluster " + Long.toHexString(report.clusterId()) + " answers there, " + why);
    this.clusterId = report.clusterId();
    this.memberId = report.memberId();
  }

  /** Returns the ID of the rejected member, or 0 if the member has not reported it. */
  long memberId() {
    return memberId;
  }

  long clusterId() {
    return clusterId;
  }
}
