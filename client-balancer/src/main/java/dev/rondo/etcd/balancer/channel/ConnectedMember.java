package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.probe.MemberReport;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The member behind the connection of an endpoint: what it has reported, and the probes that keep
 * that up to date. Runs in gRPC's synchronization context, except for {@link #isLeaderless}.
 */
final class ConnectedMember {
  /** The interval at which a learner is probed, to detect its promotion to a voter. */
  private static final Duration LEARNER_PROBE_INTERVAL = Duration.ofSeconds(1);

  /** How long it counts that a member saw no leader. Calls that wait for one ask more often. */
  private static final Duration LEADERLESS = Duration.ofSeconds(3);

  private final EndpointConnection connection;
  private final BalancerContext context;
  private final BiConsumer<ConnectedMember, MemberReport> onReport;
  private @Nullable MemberReport report; // null if it does not report, as some proxies do
  private @Nullable Timer promotionProbe;
  private boolean isProbedWithToken; // such a probe is in flight
  private volatile long leaderlessUntil;

  /**
   * Creates a member that has not reported.
   *
   * @param onReport decides whether a report is {@linkplain #accept accepted}
   */
  ConnectedMember(
      EndpointConnection connection,
      BalancerContext context,
      BiConsumer<ConnectedMember, MemberReport> onReport) {
    this.connection = connection;
    this.context = context;
    this.onReport = onReport;
    this.leaderlessUntil = context.scheduler().nanoTime();
  }

  EndpointConnection connection() {
    return connection;
  }

  @Nullable MemberReport report() {
    return report;
  }

  boolean hasLeaderInfo() {
    return report != null && report.hasLeaderInfo();
  }

  /** Returns whether the member has lately said that it sees no leader. */
  boolean isLeaderless() {
    return context.scheduler().nanoTime() - leaderlessUntil < 0;
  }

  private void setLeaderless(boolean isLeaderless) {
    leaderlessUntil = context.scheduler().nanoTime() + (isLeaderless ? LEADERLESS.toNanos() : 0);
  }

  /** Takes a report. A learner is probed again after a delay, because it may be promoted. */
  void accept(MemberReport said) {
    report = said;
    if (said.hasLeaderInfo()) {
      setLeaderless(said.leaderId() == 0);
    }
    if (said.isLearner() && promotionProbe == null) {
      promotionProbe = context.timers().schedule(this::probeLearner, LEARNER_PROBE_INTERVAL);
    }
  }

  private void probeLearner() {
    promotionProbe = null;
    probe(); // its response leads to accept() again
  }

  /** Requests the status of the member, unless such a probe is in flight. */
  void probe() {
    probe(
        connection,
        context,
        said -> {
          if (said != null && said.hasLeaderInfo()) {
            onReport.accept(this, said);
          } else if (said != null) {
            complete(said);
          }
        });
  }

  /** Probes over any connection, also an earlier one, which only shows that its member lives. */
  static void probe(
      EndpointConnection asked, BalancerContext context, Consumer<@Nullable MemberReport> then) {
    if (!asked.tryStartProbe()) {
      return;
    }
    long start = context.scheduler().nanoTime();
    Duration limit = context.channel().settings().liveness().maxProbeTimeout();
    context
        .probes()
        .status(
            asked,
            limit,
            (said, status) -> {
              Duration took = context.scheduler().since(start);
              context
                  .synchronization()
                  .execute(
                      () -> {
                        asked.probeCompleted(said == null ? null : took);
                        then.accept(said);
                        if (said == null && took.compareTo(limit) >= 0 && isAwaited(asked)) {
                          probe(asked, context, then);
                        }
                      });
            });
  }

  /** The wait for a sign of life may have begun later than the probe that was in flight then. */
  private static boolean isAwaited(EndpointConnection asked) {
    return !asked.isEnded() && asked.liveness().isProbing();
  }

  /** Handles a new token, with which a member may report its leader. */
  void tokenChanged() {
    isProbedWithToken = false;
    probeWithToken();
  }

  /** Probes with the user's token if the member does not report its leader without one. */
  void probeWithToken() {
    if (report != null && !report.hasLeaderInfo()) {
      complete(report);
    }
  }

  /** Reports the whole status if the user's token gets it, and otherwise only the identity. */
  private void complete(MemberReport identity) {
    if (isProbedWithToken || connection.isEnded()) {
      return;
    }
    isProbedWithToken = true;
    context
        .probes()
        .statusWithToken(
            connection,
            AddressAttempt.TIMEOUT,
            said ->
                context
                    .synchronization()
                    .execute(
                        () -> {
                          isProbedWithToken = false;
                          onReport.accept(this, said == null ? identity : said);
                        }));
  }

  /**
   * Handles a refusal by the member. If it contradicts the last report, the member is probed again:
   * a leader that is disconnected from its peers stays connected to us, and nothing else reveals
   * that.
   */
  void refused(Code code) {
    if (code == Code.NO_LEADER) {
      setLeaderless(true);
    }
    if (report != null && contradicts(code, report)) {
      probe();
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
