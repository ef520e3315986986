package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.transport.EndpointConnection;

/** What the balancer does for its {@link LatencyMonitor}. */
public interface LatencyActions {
  /** Sends a probe whose time is recorded in the connection's latency for this path. */
  void measure(EndpointConnection connection, ReadPath path);

  /** Notifies the application. */
  void announce(ConnectionEvent event);
}
