package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.ConnectionState;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.login.Token;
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

  /** Returns whether the connection has ended, and nothing waits there. */
  boolean isOver() {
    return connection.isEnded() && !connection.needsTicks();
  }

  /** Returns the state of the connection. Called once in a tick. */
  ConnectionState poll() {
    return connection.state(prober.canConfirmQuorum(), health().isProbed() ? pulse.poll() : 0);
  }

  void sendWantedProbes() {
    if (health().wants(WantedAction.PROBE_STATUS)) {
      prober.status();
    }
    if (health().wants(WantedAction.CHECK_HEALTH)) {
      prober.healthCheck();
    }
    if (health().wants(WantedAction.HEARTBEAT)) {
      prober.heartbeat(connection.readableKey());
    } else if (health().wants(WantedAction.PROBE_QUORUM)) {
      prober.quorum();
    }
    Token doubted = connection.takeDoubtedToken();
    if (doubted != null) {
      prober.token(doubted);
    }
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
