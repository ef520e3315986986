package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.ReachedMember;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Represents the etcd member at the other end of one TCP connection. Holds the member's latest
 * {@link MemberReport} (its IDs, Raft term, leader and alarms), and probes the member again when
 * that report may be out of date.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #status}.
 */
public final class ConnectedMember
    implements MemberProber.StatusListener, QuorumProber.QuorumListener {
  /** Matches the versions of a cluster whose members all run etcd 3.6 or newer. */
  private static final Pattern SAFE_CLUSTER = Pattern.compile("(?!3\\.[0-5]\\.)\\d.*");

  /**
   * For each error code, a test of whether an error with that code contradicts the member's latest
   * report. For example, {@code NO_LEADER} contradicts a report that includes a leader. A
   * contradiction means that the report may be out of date, so the member is probed again.
   */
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

  /** The interval at which a learner is probed, to detect its promotion to a voting member. */
  private static final Duration LEARNER_PROBE_INTERVAL = Duration.ofSeconds(1);

  /**
   * The number of consecutive proxy errors on status probes after which the client regards the
   * member behind the proxy as gone. An overloaded proxy also rejects some requests, but seldom
   * this many in a row.
   */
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
  private volatile @Nullable MemberReport report; // null if there is none, as with some proxies
  private @Nullable List<AlarmMember> alarms; // null until the member has reported its status
  private boolean isStatusDenied;
  private boolean isVersionKnown;
  private long reportedAt;
  private @Nullable Timer promotionProbe;
  private int proxyErrors; // probes that a proxy has failed since the last report

  /**
   * Creates a member that has no report yet.
   *
   * @param made the newly established connection to the member
   * @param onReport is called with each new report. This class does not store the report by itself:
   *     the callback must check the report's cluster ID, and call {@link #accept} if the member
   *     belongs to the client's cluster.
   * @param onGone is called when the connection is still open, but only to a proxy that no longer
   *     reaches this member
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
   * Returns the alarms from the member's latest status, or an empty {@code Optional} if the client
   * has never received that status.
   *
   * <p>The alarms are kept when the client's token expires. But if the client's etcd user is denied
   * permission to read the status, this method returns an empty list. Without that permission, the
   * client cannot learn that an alarm has been cleared, so an alarm that it kept would stay active
   * forever.
   */
  Optional<List<AlarmMember>> alarms() {
    return isStatusDenied ? Optional.of(List.of()) : Optional.ofNullable(alarms);
  }

  /**
   * Returns whether the client has read this member's status, and has not been denied permission to
   * read it since.
   */
  boolean isStatusReadable() {
    return alarms != null && !isStatusDenied;
  }

  /**
   * Returns whether the client was able to read this member's status earlier, but its etcd user has
   * since been denied permission.
   */
  boolean hasLostStatusPermission() {
    return alarms != null && isStatusDenied;
  }

  /**
   * Returns whether the client knows enough about the member's etcd version to tell whether a
   * read-only transaction can crash the member. A denied status request is enough, because the
   * affected versions let everyone read the status. Behind an L7 load balancer, any member may get
   * a request, so only the version of the whole cluster is enough.
   */
  public boolean isVersionKnown() {
    MemberReport latest = report;
    return connection.health().isL7LoadBalancer()
        ? latest != null && SAFE_CLUSTER.matcher(latest.clusterVersion()).matches()
        : isVersionKnown;
  }

  /** Returns whether the member had a leader according to its latest report. */
  boolean hasLeader() {
    MemberReport latest = report;
    return latest != null && latest.leaderId() != 0;
  }

  @Override
  public void onStatusDenied() {
    isStatusDenied = true;
  }

  /**
   * Returns the time of the member's latest report, as a value of the scheduler's {@code nanoTime}.
   */
  long reportedAt() {
    return reportedAt;
  }

  private static boolean lacksAlarm(@Nullable MemberReport latest, AlarmType type) {
    return latest != null
        && latest.hasLeaderInfo()
        && latest.alarms().stream().noneMatch(alarm -> alarm.getAlarm() == type);
  }

  /**
   * Returns whether the member is a voting member rather than a learner; true if that is unknown.
   */
  public boolean isVoter() {
    MemberReport latest = report;
    return latest == null || !latest.isLearner();
  }

  /**
   * Returns the description of this member for the public endpoint status, or empty if the member
   * has not reported its member ID. May be called on any thread.
   *
   * @param leader the member ID of the current leader; 0 if it is unknown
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

  /**
   * Records that the connection leads to an L7 (gRPC) load balancer rather than to a single member.
   * The caller concludes this when different members respond on the same connection.
   *
   * <p>There is another possible explanation: the original member was replaced, and a proxy kept
   * the connection open. So this method also reads the member list, and gives up the connection if
   * the original member is no longer in the cluster.
   */
  public void becomeL7LoadBalancer() {
    long first = key().memberId();
    connection.becomeL7LoadBalancer();
    MemberReport latest = report;
    if (latest != null) {
      accept(latest.ofAnyMember());
    }
    prober.roster(
        roster -> {
          connection.health().becomeL7LoadBalancer(roster.isOfProxy());
          if (roster.lacks(first)) { // the member was replaced behind a proxy
            onGone.accept(connection, REPLACED);
          }
        });
  }

  /**
   * Passes a new report to the {@code onReport} callback. Behind an L7 (gRPC) load balancer, a
   * report of having no leader is ignored: it comes from one arbitrary member, and the other
   * members may still have a leader.
   */
  @Override
  public void onReport(MemberReport latest) {
    proxyErrors = 0;
    if (!connection.health().isL7LoadBalancer()) {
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
   * Handles a status probe that a proxy has answered with an error of its own. After {@link
   * #MAX_PROXY_ERRORS} such errors in a row, the member counts as gone.
   *
   * <p>The error is ignored in two cases, which are left to the usual timeouts for a member that
   * does not respond:
   *
   * <ul>
   *   <li>The proxy is an L7 (gRPC) load balancer, which has other members to send requests to.
   *   <li>A call that started before the probe is still in flight. If the member had died, the
   *       proxy would have failed that call too. So the member is probably alive, and the proxy
   *       merely overloaded.
   * </ul>
   */
  @Override
  public void onProxyError(Status status, long startNanos) {
    if (connection.health().isL7LoadBalancer() || connection.hasAttemptFrom(startNanos)) {
      return;
    }
    if (++proxyErrors < MAX_PROXY_ERRORS) {
      prober.status();
    } else {
      onGone.accept(connection, status);
    }
  }

  /**
   * Stores a report as the member's latest, and updates the connection's health state from it. If
   * the member is a learner, schedules another probe, because the learner may be promoted.
   */
  public void accept(MemberReport latest) {
    report = latest;
    reportedAt = timers.scheduler().nanoTime();
    isVersionKnown |= isStatusDenied || !latest.version().isEmpty();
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
    prober.status(); // the response leads to accept(), which schedules the next probe
  }

  /** Sends the first probes on a new connection, after the member has been identified. */
  public void sendFirstProbes() {
    monitored.tokenCheck().introduce(hasLeaderInfo() && isVoter());
    probeWithToken();
    // Measure the latency again, because class loading distorts a JVM's first probe. After a
    // partial report, the status probe with the token does that.
    if (report == null || hasLeaderInfo()) {
      monitored.probes().expectResponse();
      prober.status();
    }
  }

  /**
   * Requests the member's status with the client's current token, if the latest report lacks the
   * leader information. Some etcd versions reveal that information only to authenticated users.
   */
  public void probeWithToken() {
    prober.tokenChanged();
    MemberReport latest = report;
    if (latest != null && !latest.hasLeaderInfo()) {
      prober.complete(latest);
    }
  }

  /**
   * Handles an error with which the member has rejected a call or a probe. If the error contradicts
   * the member's latest report, the member is probed again. For example, a leader that is
   * partitioned from the cluster stays connected to the client, so only its errors reveal that it
   * has lost the leadership.
   *
   * <p>Behind an L7 (gRPC) load balancer, no probe is sent, because it would reach an arbitrary
   * member.
   */
  @Override
  public void onRefusal(Code code) {
    if (code == Code.NO_LEADER) {
      connection.health().setLeaderless(true);
    }
    if (!connection.health().isL7LoadBalancer()
        && CONTRADICTIONS.getOrDefault(code, any -> false).test(report)) {
      prober.status();
    }
  }

  /**
   * Returns whether an error with this code can mean that a member's latest report is out of date,
   * so that the error should be passed to {@link #onRefusal}.
   */
  public static boolean mayShowChange(Code code) {
    return CONTRADICTIONS.containsKey(code);
  }
}
