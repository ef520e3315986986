package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.RequiredMember;

/** What the balancer does for its {@link LivenessMonitor}. */
public interface LivenessActions {
  /** Requests the status of a member. */
  void probe(EndpointConnection connection);

  /** Checks whether the process of a member responds, although its status is late. */
  void checkHealth(EndpointConnection connection);

  /** Checks whether a member has a quorum. */
  void probeQuorum(EndpointConnection connection);

  /** Gives new attempts to those endpoints that are not suspect now. */
  void suspicionChanged();

  /** Returns whether there is an endpoint that can serve such an attempt and is not suspect. */
  boolean canServe(RequiredMember requiredMember);
}
