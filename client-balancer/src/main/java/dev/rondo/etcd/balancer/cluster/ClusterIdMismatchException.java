package dev.rondo.etcd.balancer.cluster;

/** An endpoint was rejected because its member belongs to another cluster than the connection. */
public final class ClusterIdMismatchException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private final long clusterId;

  /**
   * Creates an exception.
   *
   * @param clusterId the cluster of the member
   * @param why the reason for the rejection, as the end of a sentence
   */
  ClusterIdMismatchException(long clusterId, String why) {
    super("a member of cluster " + Long.toHexString(clusterId) + " answers there, " + why);
    this.clusterId = clusterId;
  }

  public long clusterId() {
    return clusterId;
  }
}
