package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.routing.PickTargets;

/** The balancer, as its {@link HealthMonitor} sees it. Called in gRPC's synchronization context. */
public interface MonitorListener {
  /** Called when new attempts may have to go to other members than before. */
  void onVerdictChanged();

  /** Called with each event that users can observe. */
  void onEvent(ConnectionEvent event);

  /** Returns the connections that new attempts get. */
  PickTargets targets();

  /** Returns the ID of the leader; 0 if there is none or it is unknown. */
  long leaderId();
}
