package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.Freshness;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.probe.MemberProber;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.EventLoopPulse;

/**
 * A connection, and what the {@link HealthMonitor} needs to look after it.
 *
 * @param pulse shows whether the event loop of the connection keeps up
 * @param onUnresponsive runs when the member has not responded to a probe
 */
public record MonitoredConnection(
    EndpointConnection connection,
    MemberProber prober,
    EventLoopPulse pulse,
    Runnable onUnresponsive) {

  MemberHealth health() {
    return connection.health();
  }

  Freshness freshness() {
    return health().freshness();
  }

  /**
   * Returns whether a member behind this balancer of requests is faulty, and if not, looks for one.
   */
  boolean isFaultShown() {
    if (!health().hasFaultyMember()) {
      prober.lookForFault();
    }
    return health().hasFaultyMember();
  }
}
