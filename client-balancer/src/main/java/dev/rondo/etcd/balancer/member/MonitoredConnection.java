package dev.rondo.etcd.balancer.member;

import static dev.rondo.etcd.balancer.health.WantedAction.CHECK_HEALTH;
import static dev.rondo.etcd.balancer.health.WantedAction.HEARTBEAT;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_QUORUM;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_STATUS;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.health.ConnectionState;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.EventLoopPulse;
import dev.rondo.etcd.balancer.transport.NettyView;

/**
 * A connection, together with the probers and callbacks that the {@link HealthMonitor} uses for it.
 *
 * @param pulse shows whether the connection's event loop is keeping up with its work
 * @param onUnresponsive runs when the member has not responded to a probe, and must be disconnected
 */
public record MonitoredConnection(
    EndpointConnection connection,
    ProbeSender probes,
    MemberProber prober,
    QuorumProber quorum,
    TokenCheck tokenCheck,
    EventLoopPulse pulse,
    Runnable onUnresponsive) {

  /** Creates the probers for a connection, and bundles them with the connection. */
  public static MonitoredConnection of(
      EndpointConnection connection, ProbeSender probes, NettyView netty, Runnable onUnresponsive) {
    return new MonitoredConnection(
        connection,
        probes,
        new MemberProber(probes),
        new QuorumProber(probes),
        new TokenCheck(probes),
        new EventLoopPulse(netty),
        onUnresponsive);
  }

  MemberHealth health() {
    return connection.health();
  }

  public boolean isHealthyVoter() {
    return quorum.canConfirm() && RoutingRules.isHealthy(health().verdict());
  }

  /** Returns whether the connection has ended, and no attempt is left on it. */
  boolean isOver() {
    return connection.isEnded() && !connection.needsTicks();
  }

  /** Returns the current state of the connection. Called once per tick. */
  ConnectionState poll() {
    return connection.state(quorum.canConfirm(), health().isProbed() ? pulse.poll() : 0);
  }

  void sendWantedProbes() {
    if (health().wants(PROBE_STATUS)) {
      prober.status();
    }
    if (health().wants(CHECK_HEALTH)) {
      prober.healthCheck();
    }
    if (health().wants(HEARTBEAT)) {
      quorum.heartbeat();
    } else if (health().wants(PROBE_QUORUM)) {
      quorum.probe();
    }
    Token doubted = connection.takeDoubtedToken();
    if (doubted != null && quorum.canConfirm()) {
      tokenCheck.start(doubted);
    }
  }

  /**
   * Returns whether probes have recently shown that a member behind this L7 load balancer is
   * faulty. If they have not, sends another probe to look for a faulty member.
   */
  boolean isFaultShown() {
    if (!health().hasFaultyMember()) {
      quorum.lookForFault();
    }
    return health().hasFaultyMember();
  }

  /** Sends a probe that takes the given path, and records its latency. */
  void measure(ReadPath path) {
    probes.expectResponse();
    switch (path) {
      case LOCAL -> prober.roundTrip();
      case QUORUM -> quorum.probe();
    }
  }
}
