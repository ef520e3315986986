package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.ReachedMember;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.monitor.MonitoredConnection;
import dev.rondo.etcd.balancer.probe.MemberProber;
import dev.rondo.etcd.balancer.probe.MemberReport;
import dev.rondo.etcd.balancer.probe.QuorumProber;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmType;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The member behind one connection, and what it has reported. Runs in gRPC's synchronization
 * context, except for {@link #status}.
 */
public final class ConnectedMember
    implements MemberProber.StatusListener, QuorumProber.QuorumListener {
  /** For each code, the latest reports that a refusal with it contradicts. */
  private static final Map<Code, Predicate<@Nullable MemberReport>> CONTRADICTIONS =
      Map.of(
          Code.NOT_SUPPORTED_FOR_LEARNER, latest -> latest != null && !latest.isLearner(),
          Code.NO_LEADER, latest -> latest != null && latest.leaderId() != 0,
          Code.NOT_LEADER,
              latest ->
                  latest != null
                      && latest.hasLeaderInfo()
                      && latest.leaderId() == latest.memberId(),
          Code.CORRUPT, latest -> lacksAlarm(latest, AlarmType.CORRUPT),
          Code.NO_SPACE, latest -> lacksAlarm(latest, AlarmType.NOSPACE),
          Code.UNAVAILABLE, latest -> true);

  /** The interval at which a learner is probed, to detect its promotion to a voter. */
  private static final Duration LEARNER_PROBE_INTERVAL = Duration.ofSeconds(1);

  /** A proxy that sheds load seldom refuses so many probes in a row. */
  private static final int MAX_PROXY_ERRORS = 4;

  private static final Status REPLACED =
      Status.UNAVAILABLE.withDescription(
          "the member behind this connection was replaced by another member");

  private final MonitoredConnection monitored;
  private final EndpointConnection connection;
  private final MemberProber prober;
  private final ContextTimers timers;
  private final LeaderMonitor leaders;
  private final BiConsumer<ConnectedMember, MemberReport> onReport;
  private final BiConsumer<EndpointConnection, Status> onGone;
  private volatile @Nullable MemberReport report; // null if it does not report, as some proxies do
  private @Nullable List<AlarmMember> alarms; // null until the member has reported its status
  private boolean isStatusDenied;
  private long reportedAt;
  private @Nullable Timer promotionProbe;
  private int proxyErrors; // since the last report

  /**
   * Creates a member that has not reported.
   *
   * @param onReport decides whether a report is {@linkplain #accept accepted}
   * @param onGone is called when only a proxy is left of the connection
   */
  public ConnectedMember(
      MonitoredConnection made,
      ContextTimers timers,
      LeaderMonitor leaders,
      BiConsumer<ConnectedMember, MemberReport> onReport,
      BiConsumer<EndpointConnection, Status> onGone) {
    this.onGone = onGone;
    this.monitored = made;
    this.connection = made.connection();
    this.prober = made.prober();
    this.timers = timers;
    this.leaders = leaders;
    this.onReport = onReport;
    prober.setListener(this);
    made.quorum().setListener(this);
  }

  public MonitoredConnection monitored() {
    return monitored;
  }

  public EndpointConnection connection() {
    return connection;
  }

  public MemberKey key() {
    return connection.member();
  }

  public @Nullable MemberReport report() {
    return report;
  }

  public boolean hasLeaderInfo() {
    MemberReport latest = report;
    return latest != null && latest.hasLeaderInfo();
  }

  /**
   * Returns the alarms in the member's latest status, or nothing if it has never shown its status.
   * They stay known when the user's token expires. A user without permission sees no alarms,
   * because that user would never see them end.
   */
  Optional<List<AlarmMember>> alarms() {
    return isStatusDenied ? Optional.of(List.of()) : Optional.ofNullable(alarms);
  }

  /** Returns whether the member has shown its status to this user, and has not denied it since. */
  boolean showsStatus() {
    return alarms != null && !isStatusDenied;
  }

  /** Returns whether the member has shown its status to this user, but now denies it. */
  boolean hasWithdrawnStatus() {
    return alarms != null && isStatusDenied;
  }

  /** Returns whether the member's latest report names a leader. */
  boolean hasLeader() {
    MemberReport latest = report;
    return latest != null && latest.leaderId() != 0;
  }

  @Override
  public void onStatusDenied() {
    isStatusDenied = true;
  }

  /** Returns when the member last reported anything, by the scheduler's clock. */
  long reportedAt() {
    return reportedAt;
  }

  private static boolean lacksAlarm(@Nullable MemberReport latest, AlarmType type) {
    return latest != null
        && latest.hasLeaderInfo()
        && latest.alarms().stream().noneMatch(alarm -> alarm.getAlarm() == type);
  }

  /** Returns whether the member is a voter; true if that is unknown. */
  public boolean isVoter() {
    MemberReport latest = report;
    return latest == null || !latest.isLearner();
  }

  /**
   * Returns what users see of the member, while this ID leads; empty if it has not named itself.
   */
  public Optional<ReachedMember> status(long leader) {
    MemberReport latest = report;
    if (latest == null || latest.memberId() == 0) {
      return Optional.empty();
    }
    MemberVerdict verdict = connection.health().verdict();
    return Optional.of(
        new ReachedMember(
            MemberId.of(latest.memberId()),
            latest.isLearner(),
            latest.memberId() == leader,
            connection.inFlight(),
            verdict,
            connection.health().reason(verdict)));
  }

  /** Records that the connection leads to a balancer of requests, and so to no single member. */
  public void becomeBalancer() {
    long first = key().memberId();
    connection.becomeBalancer();
    MemberReport latest = report;
    if (latest != null) {
      accept(latest.ofAnyMember());
    }
    prober.roster(
        roster -> {
          connection.health().becomeBalancer(roster.isOfProxy());
          if (roster.lacks(first)) { // no balancer, but a proxy that has kept the connection
            onGone.accept(connection, REPLACED);
          }
        });
  }

  /**
   * Behind a balancer of requests, one member that sees no leader says nothing about the others.
   */
  @Override
  public void onReport(MemberReport latest) {
    proxyErrors = 0;
    if (!connection.health().isBalancer()) {
      onReport.accept(this, latest);
    } else if (latest.leaderId() != 0 || !latest.hasLeaderInfo()) {
      onReport.accept(this, latest.ofAnyMember());
    }
  }

  @Override
  public void onQuorum(long startNanos, long term) {
    leaders.termSeen(term);
    leaders.quorumConfirmed(startNanos);
  }

  /**
   * A proxy ends all calls of a dead member. If it keeps some, it may only be overloaded, and a
   * balancer of requests has other members. Those get the time of a silent member.
   */
  @Override
  public void onProxyError(Status status, long startNanos) {
    if (connection.health().isBalancer() || connection.hasAttemptFrom(startNanos)) {
      return;
    }
    if (++proxyErrors < MAX_PROXY_ERRORS) {
      prober.status();
    } else {
      onGone.accept(connection, status);
    }
  }

  /** Takes a report. A learner is probed again after a delay, because it may be promoted. */
  public void accept(MemberReport latest) {
    report = latest;
    reportedAt = timers.scheduler().nanoTime();
    monitored.quorum().setLearner(latest.isLearner());
    if (!latest.version().isEmpty()) {
      connection.health().setVersion(latest.version(), latest.mayRenewWhenDeposed());
    }
    if (latest.hasLeaderInfo()) {
      connection.health().setLeaderless(latest.leaderId() == 0);
      alarms = latest.alarms();
      isStatusDenied = false;
    }
    if (latest.isLearner() && promotionProbe == null) {
      promotionProbe = timers.schedule(this::probeLearner, LEARNER_PROBE_INTERVAL);
    }
  }

  private void probeLearner() {
    promotionProbe = null;
    prober.status(); // its response leads to accept() again
  }

  /** Sends the first probes after the member was identified. */
  public void greet() {
    monitored.tokenCheck().introduce(hasLeaderInfo() && isVoter());
    probeWithToken();
    prober.status(); // the first probe of a JVM loads classes, and does not show the distance
  }

  /** Probes with the user's current token if the member does not report its leader without one. */
  public void probeWithToken() {
    prober.tokenChanged();
    MemberReport latest = report;
    if (latest != null && !latest.hasLeaderInfo()) {
      prober.complete(latest);
    }
  }

  /**
   * Handles a refusal by the member. If it contradicts the last report, the member is probed again:
   * a leader that is disconnected from its peers stays connected to us, and nothing else reveals
   * that. Behind a balancer of requests, the probe would reach any member.
   */
  @Override
  public void onRefusal(Code code) {
    if (code == Code.NO_LEADER) {
      connection.health().setLeaderless(true);
    }
    if (!connection.health().isBalancer()
        && CONTRADICTIONS.getOrDefault(code, any -> false).test(report)) {
      prober.status();
    }
  }

  /** Returns whether a refusal with this code can show that a member has changed. */
  public static boolean mayShowChange(Code code) {
    return CONTRADICTIONS.containsKey(code);
  }
}
