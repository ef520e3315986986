package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.monitor.MonitoredConnection;
import dev.rondo.etcd.balancer.probe.MemberProber;
import dev.rondo.etcd.balancer.probe.MemberReport;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The member behind the connection of an endpoint, and what it has reported. Runs in gRPC's
 * synchronization context.
 */
final class ConnectedMember implements MemberProber.Listener {
  /** The interval at which a learner is probed, to detect its promotion to a voter. */
  private static final Duration LEARNER_PROBE_INTERVAL = Duration.ofSeconds(1);

  private final EndpointConnection connection;
  private final MemberProber prober;
  private final BalancerContext context;
  private final BiConsumer<ConnectedMember, MemberReport> onReport;
  private @Nullable MemberReport report; // null if it does not report, as some proxies do
  private @Nullable Timer promotionProbe;

  /**
   * Creates a member that has not reported.
   *
   * @param onReport decides whether a report is {@linkplain #accept accepted}
   */
  ConnectedMember(
      MonitoredConnection made,
      BalancerContext context,
      BiConsumer<ConnectedMember, MemberReport> onReport) {
    this.connection = made.connection();
    this.prober = made.prober();
    this.context = context;
    this.onReport = onReport;
    prober.setListener(this);
  }

  EndpointConnection connection() {
    return connection;
  }

  MemberProber prober() {
    return prober;
  }

  @Nullable MemberReport report() {
    return report;
  }

  boolean hasLeaderInfo() {
    return report != null && report.hasLeaderInfo();
  }

  @Override
  public void onReport(MemberReport said) {
    onReport.accept(this, said);
  }

  @Override
  public void onQuorum(long startNanos) {
    context.leaders().quorumConfirmed(startNanos);
  }

  @Override
  public void onTerm(long term) {
    context.leaders().termSeen(term);
  }

  /** Takes a report. A learner is probed again after a delay, because it may be promoted. */
  void accept(MemberReport said) {
    report = said;
    prober.setLearner(said.isLearner());
    if (!said.version().isEmpty()) {
      connection.health().freshness().setMayRenewWhenDeposed(said.mayRenewWhenDeposed());
    }
    if (said.hasLeaderInfo()) {
      connection.health().setLeaderless(said.leaderId() == 0);
    }
    if (said.isLearner() && promotionProbe == null) {
      promotionProbe = context.timers().schedule(this::probeLearner, LEARNER_PROBE_INTERVAL);
    }
  }

  private void probeLearner() {
    promotionProbe = null;
    prober.status(); // its response leads to accept() again
  }

  /** Probes with the user's current token if the member does not report its leader without one. */
  void probeWithToken() {
    prober.tokenChanged();
    if (report != null && !report.hasLeaderInfo()) {
      prober.complete(report);
    }
  }

  /**
   * Handles a refusal by the member. If it contradicts the last report, the member is probed again:
   * a leader that is disconnected from its peers stays connected to us, and nothing else reveals
   * that.
   */
  @Override
  public void onRefusal(Code code) {
    if (code == Code.NO_LEADER) {
      connection.health().setLeaderless(true);
    }
    if (report != null && contradicts(code, report)) {
      prober.status();
    }
  }

  private static boolean contradicts(Code code, MemberReport said) {
    return switch (code) {
      case NOT_SUPPORTED_FOR_LEARNER -> !said.isLearner();
      case NO_LEADER -> said.leaderId() != 0;
      default -> false;
    };
  }
}
