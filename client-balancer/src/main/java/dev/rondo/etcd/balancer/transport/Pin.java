package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.MemberKey;
import org.jspecify.annotations.Nullable;

/**
 * Restricts a call to one endpoint, to one member, or to one member at one endpoint.
 *
 * @param endpoint the required endpoint, or null if the member may be reached through any endpoint
 * @param memberId the required member, or 0 if any member behind the endpoint will do
 */
public record Pin(@Nullable Endpoint endpoint, long memberId) {
  /**
   * Returns whether the call may be sent to {@code member}. If the pin has an endpoint, a server at
   * that endpoint is accepted even if its member ID is unknown.
   */
  public boolean allows(MemberKey member) {
    if (endpoint == null) {
      return member.memberId() == memberId;
    }
    return member.endpoint().equals(endpoint)
        && (memberId == 0 || member.memberId() == 0 || member.memberId() == memberId);
  }
}
