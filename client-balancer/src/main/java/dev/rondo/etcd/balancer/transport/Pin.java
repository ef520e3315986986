package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.MemberKey;
import org.jspecify.annotations.Nullable;

/**
 * The only place to which a call may go.
 *
 * @param endpoint null for a member behind any endpoint
 * @param memberId 0 for any member behind the endpoint
 */
public record Pin(@Nullable Endpoint endpoint, long memberId) {
  /** Returns whether the call may go here. At its endpoint, a server need not name its member. */
  public boolean allows(MemberKey member) {
    if (endpoint == null) {
      return member.memberId() == memberId;
    }
    return member.endpoint().equals(endpoint)
        && (memberId == 0 || member.memberId() == 0 || member.memberId() == memberId);
  }
}
