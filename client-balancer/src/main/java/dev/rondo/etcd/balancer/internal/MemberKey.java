package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.balancer.endpoint.Endpoint;

/**
 * Says who is at the other end of a connection. Retries, copies of reads, tokens and streams avoid
 * or prefer members by their keys.
 *
 * @param memberId the ID that the member reported when it was connected; 0 if it reported none
 */
public record MemberKey(Endpoint endpoint, long memberId) {
  /** Returns the key of whatever answers at this endpoint without naming itself. */
  public static MemberKey unidentified(Endpoint endpoint) {
    return new MemberKey(endpoint, 0);
  }

  /** Returns the endpoint, by which users know the member. */
  @Override
  public String toString() {
    return endpoint.toString();
  }
}
