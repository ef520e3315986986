package dev.rondo.etcd.balancer.monitor;

import static dev.rondo.etcd.balancer.health.WantedAction.CHECK_HEALTH;
import static dev.rondo.etcd.balancer.health.WantedAction.HEARTBEAT;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_QUORUM;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_STATUS;

import dev.rondo.etcd.balancer.health.ConnectionState;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.probe.MemberProber;
import dev.rondo.etcd.balancer.probe.ProbeSender;
import dev.rondo.etcd.balancer.probe.QuorumProber;
import dev.rondo.etcd.balancer.probe.TokenCheck;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.EventLoopPulse;
import dev.rondo.etcd.balancer.transport.NettyView;

/**
 * A connection, and what the {@link HealthMonitor} needs to look after it.
 *
 * @param pulse shows whether the event loop of the connection keeps up
 * @param onUnresponsive runs when the member has not responded to a probe
 */
public record MonitoredConnection(
    EndpointConnection connection,
    ProbeSender probes,
    MemberProber prober,
    QuorumProber quorum,
    TokenCheck tokenCheck,
    EventLoopPulse pulse,
    Runnable onUnresponsive) {

  /** Gives a connection its probers. */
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

  public boolean isSoundVoter() {
    return quorum.canConfirm() && RoutingRules.isSound(health().verdict());
  }

  /** Returns whether the connection has ended, and nothing waits there. */
  boolean isOver() {
    return connection.isEnded() && !connection.needsTicks();
  }

  /** Returns the state of the connection. Called once in a tick. */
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
   * Returns whether a member behind this balancer of requests is faulty, and if not, looks for one.
   */
  boolean isFaultShown() {
    if (!health().hasFaultyMember()) {
      quorum.lookForFault();
    }
    return health().hasFaultyMember();
  }

  /** Sends a probe along this path, and records its time. */
  void measure(ReadPath path) {
    probes.expectResponse();
    switch (path) {
      case LOCAL -> prober.roundTrip();
      case QUORUM -> quorum.probe();
    }
  }
}
