package dev.rondo.etcd.companion;

/**
 * The kinds of load balancer that can {@linkplain CompanionClusterBuilder#front offer all members
 * at one address}.
 *
 * <p>Both use the members in turn, and have no health checks: they skip a member that is down, but
 * one that is paused, isolated, slow or a learner gets its share.
 */
public enum CompanionFront {
  /**
   * Passes each TCP connection to the next member, as a Kubernetes cluster IP does. TLS and HTTP
   * pass through, and a connection ends when its member does.
   */
  CONNECTIONS,

  /**
   * Passes each gRPC call or stream to the next member, as nginx or a service mesh does. The
   * client's connection outlives the members: the front answers its pings, and the calls at a
   * member that is killed fail with {@code UNAVAILABLE}. Supports neither TLS nor HTTP/1.
   */
  REQUESTS
}
