package dev.rondo.etcd.companion;

/**
 * The kinds of load balancer that the cluster can {@linkplain CompanionClusterBuilder#front start
 * in front of its members}.
 *
 * <p>Both kinds choose members round-robin and have no health checks. They skip a member that is
 * down, but a member that is paused, isolated, slow or a learner still gets its share of the
 * traffic.
 */
public enum CompanionFront {
  /**
   * An L4 (TCP) load balancer, like a Kubernetes cluster IP, which forwards each TCP connection to
   * the next member. TLS and HTTP pass through unchanged. When a member goes down, the client
   * connections that were forwarded to that member are closed.
   */
  CONNECTIONS,

  /**
   * An L7 (gRPC) load balancer, like nginx or a service mesh, which forwards each gRPC call or
   * stream to the next member. When a member is killed, the calls at that member fail with {@code
   * UNAVAILABLE}, but the client's connection stays open. The load balancer answers the client's
   * pings itself. It supports neither TLS nor HTTP/1.
   */
  REQUESTS
}
