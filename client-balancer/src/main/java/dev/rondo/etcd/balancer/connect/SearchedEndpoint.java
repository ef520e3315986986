package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The view of an endpoint that the {@link MemberSearch} needs. Called in gRPC's synchronization
 * context.
 */
public interface SearchedEndpoint {
  Endpoint endpoint();

  /** Returns the endpoint's connections that are in use, oldest first. */
  List<ConnectedMember> connections();

  /** Returns the IDs of all members that the client has ever reached through this endpoint. */
  Set<Long> everReachedMembers();

  /** Returns how long it took to establish the latest connection. */
  Duration connectTime();

  /** Returns whether the latest DNS lookup returned an address that has never been tried. */
  boolean hasUntriedAddress();

  /** Returns whether a connection attempt has failed since a member was last found here. */
  boolean hasFailedTry();

  /**
   * Opens one more connection, and keeps it if it leads to a member that is not connected yet.
   *
   * @param isForNewAddress if true, connects only if the host has an address that has never been
   *     tried
   * @param then runs after the connection has been kept, has been closed, or has failed
   */
  void tryAnother(boolean isForNewAddress, Runnable then);
}
