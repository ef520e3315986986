package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.Collections;
import java.util.Set;

/**
 * The cluster that a connection uses. It outlives gRPC's channels and their balancers, so that a
 * new channel does not choose again. Thread-safe.
 */
final class KnownCluster {
  private long id;
  private boolean isChosen;
  private boolean wasReached;
  private Set<Endpoint> endpoints = Set.of();

  /** Returns the ID of the cluster that was chosen last; 0 before the first choice. */
  synchronized long id() {
    return id;
  }

  /** Returns whether a cluster was chosen for the current endpoints. */
  synchronized boolean isChosen() {
    return isChosen;
  }

  /** Returns whether any endpoint has ever been connected. */
  synchronized boolean wasReached() {
    return wasReached;
  }

  synchronized void reached() {
    wasReached = true;
  }

  synchronized void choose(long clusterId) {
    id = clusterId;
    isChosen = true;
  }

  /** Handles a new endpoint list. One with none of the old endpoints may be of any cluster. */
  synchronized void endpointsChanged(Set<Endpoint> changed) {
    if (Collections.disjoint(endpoints, changed)) {
      isChosen = false;
    }
    endpoints = Set.copyOf(changed);
  }
}
