package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.balancer.endpoint.Endpoint;

/**
 * Identifies the member at the other end of a TCP connection, by endpoint and member ID. Retries,
 * hedged reads, authentication tokens and streams use these keys to record which members to avoid
 * or prefer.
 *
 * @param memberId the ID that the member reported when the client connected to it; 0 if it reported
 *     none
 */
public record MemberKey(Endpoint endpoint, long memberId) {
  /** Returns the key for a server at this endpoint that has not reported a member ID. */
  public static MemberKey unidentified(Endpoint endpoint) {
    return new MemberKey(endpoint, 0);
  }

  /** Returns only the endpoint, because that is how users know the member. */
  @Override
  public String toString() {
    return endpoint.toString();
  }
}
