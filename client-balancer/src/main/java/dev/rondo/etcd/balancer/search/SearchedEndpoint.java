package dev.rondo.etcd.balancer.search;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.monitor.MonitoredConnection;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** An endpoint, as the {@link MemberSearch} sees it. Called in gRPC's synchronization context. */
public interface SearchedEndpoint {
  Endpoint endpoint();

  /** Returns the connections that serve, the oldest first. */
  List<MonitoredConnection> connections();

  /** Returns the IDs of all members to which the endpoint has ever led. */
  Set<Long> shownMembers();

  /** Returns how long it took to make the latest connection. */
  Duration connectTime();

  /** Returns whether the latest lookup of the host had an address that was never tried. */
  boolean hasUntriedAddress();

  /** Returns whether a try has failed since a member was last found there. */
  boolean hasFailedTry();

  /**
   * Makes one more connection, and keeps it if it leads to a member that is not connected.
   *
   * @param isForNewAddress whether to do nothing unless the host has an address that was never
   *     tried
   * @param then runs after the connection was kept, was closed, or has failed
   */
  void tryAnother(boolean isForNewAddress, Runnable then);
}
