package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.ReachedMember;
import dev.rondo.etcd.balancer.health.ConnectionState;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.member.ProbeSchedule.Concern;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.EventLoopPulse;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmType;
import io.grpc.Status;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The etcd member at the other end of one TCP connection, with all evidence about it: its latest
 * {@link MemberReport} (IDs, Raft term, leader and alarms), and its {@link MemberHealth}. The
 * evidence is discarded with the connection.
 *
 * <p>{@link ProbeSchedule} decides when the member gets a probe. This class itself probes only a
 * new connection, and a member whose error contradicts its report.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #status}.
 */
public final class ConnectedMember {
  /** The pool of connections that the member belongs to. */
  public interface Owner {
    /** Checks the cluster ID in a new report, and calls {@link #accept} if that ID is right. */
    void reportReceived(ConnectedMember member, MemberReport report);

    /** Stops using a connection that is open, but only to a proxy that has lost the member. */
    void drop(EndpointConnection gone, Status why);

    /** Disconnects from a member that has not responded to a probe. */
    void unresponsive(EndpointConnection gone);
  }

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

  private static final Status REPLACED =
      Status.UNAVAILABLE.withDescription(
          "the member behind this connection was replaced by another member");

  private final EndpointConnection connection;
  private final ProbeSender sender;
  private final MemberProber prober;
  private final QuorumProber quorum;
  private final TokenCheck tokenCheck;
  private final EventLoopPulse pulse;
  private final LeaderMonitor leaders;
  private final Owner owner;
  private volatile @Nullable MemberReport report; // null if there is none, as with some proxies
  private @Nullable List<AlarmMember> alarms; // null until the member has reported its status
  private boolean isStatusDenied;
  private boolean isVersionKnown;
  private long reportedAt;
  private final Map<Concern, Long> askedAt = new EnumMap<>(Concern.class);
  private int proxyErrors; // probes that a proxy has failed since the last report

  /** Creates a member that has no report yet, for a connection that is about to be opened. */
  public ConnectedMember(
      EndpointConnection connection,
      ProbeChannel channel,
      ContextTimers timers,
      LeaderMonitor leaders,
      Owner owner) {
    this.connection = connection;
    this.sender = new ProbeSender(connection, channel, timers);
    this.prober = new MemberProber(this, sender);
    this.quorum = new QuorumProber(this, sender);
    this.tokenCheck = new TokenCheck(sender);
    this.pulse = connection.newPulse();
    this.leaders = leaders;
    this.owner = owner;
    this.reportedAt = timers.scheduler().nanoTime();
  }

  public MemberHealth health() {
    return connection.health();
  }

  public MemberProber prober() {
    return prober;
  }

  QuorumProber quorum() {
    return quorum;
  }

  TokenCheck tokenCheck() {
    return tokenCheck;
  }

  ProbeSender sender() {
    return sender;
  }

  /** Returns whether the member can answer a quorum probe: it is connected, and is a voter. */
  boolean canConfirm() {
    return connection.isReady() && isVoter();
  }

  public boolean isHealthyVoter() {
    return canConfirm() && RoutingRules.isHealthy(health().verdict());
  }

  /** Returns whether the connection has ended, and no attempt is left on it. */
  boolean isOver() {
    return connection.isEnded() && !connection.needsTicks();
  }

  /** Returns the current state of the connection. Called once per tick. */
  ConnectionState poll() {
    return connection.state(canConfirm(), health().isProbed() ? pulse.poll() : 0);
  }

  /** Returns when each concern of the {@link ProbeSchedule} last sent this member a probe. */
  Map<Concern, Long> askedAt() {
    return askedAt;
  }

  void disconnect() {
    owner.unresponsive(connection);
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
   * Returns whether a status request is likely to succeed: the last one did, or it failed for a
   * temporary reason and the client has a token.
   */
  boolean mayShowStatus() {
    return hasLeaderInfo() || (report != null && !isStatusDenied && sender.token() != null);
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
    return health().isL7LoadBalancer()
        ? latest != null && SAFE_CLUSTER.matcher(latest.clusterVersion()).matches()
        : isVersionKnown;
  }

  /** Returns whether the member had a leader according to its latest report. */
  boolean hasLeader() {
    MemberReport latest = report;
    return latest != null && latest.leaderId() != 0;
  }

  /** Called when etcd denies the user permission to read the status. */
  void onStatusDenied() {
    isStatusDenied = true;
  }

  /** Returns when the member last reported its full status, or else when the client dialed it. */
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
    MemberVerdict verdict = health().verdict();
    return Optional.of(
        new ReachedMember(
            MemberId.of(latest.memberId()),
            latest.isLearner(),
            latest.memberId() == leader,
            connection.inFlight(),
            verdict,
            health().reason(verdict)));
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
          health().becomeL7LoadBalancer(roster.isOfProxy());
          if (roster.lacks(first)) { // the member was replaced behind a proxy
            owner.drop(connection, REPLACED);
          }
        });
  }

  /**
   * Passes a new report to the owner. Behind an L7 (gRPC) load balancer, a report of having no
   * leader is ignored: it comes from one arbitrary member, and the other members may still have a
   * leader.
   */
  void onReport(MemberReport latest) {
    proxyErrors = 0;
    if (!health().isL7LoadBalancer()) {
      owner.reportReceived(this, latest);
    } else if (latest.leaderId() != 0 || !latest.hasLeaderInfo()) {
      owner.reportReceived(this, latest.ofAnyMember());
    }
  }

  /**
   * Called when a probe has confirmed a quorum.
   *
   * @param term the Raft term from the response, or 0 if the response had none
   */
  void onQuorum(long startNanos, long term) {
    leaders.termSeen(term);
    leaders.quorumConfirmed(startNanos);
  }

  /**
   * Handles a status probe that a proxy has answered with an error of its own. After {@link
   * ProbeLimits#MAX_PROXY_ERRORS} such errors in a row, the member counts as gone.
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
  void onProxyError(Status status, long startNanos) {
    if (health().isL7LoadBalancer() || connection.hasAttemptFrom(startNanos)) {
      return;
    }
    if (++proxyErrors < ProbeLimits.MAX_PROXY_ERRORS) {
      prober.status();
    } else {
      owner.drop(connection, status);
    }
  }

  /** Stores a report as the member's latest, and updates the connection's health state from it. */
  public void accept(MemberReport latest) {
    report = latest;
    isVersionKnown |= isStatusDenied || !latest.version().isEmpty();

    if (!latest.version().isEmpty()) {
      health().setVersion(latest.version(), latest.mayRenewWhenDeposed());
    }
    if (latest.hasLeaderInfo()) {
      health().setLeaderless(latest.leaderId() == 0);
      alarms = latest.alarms();
      reportedAt = health().clock().nanoTime();
      isStatusDenied = false;
    }
  }

  /** Sends the first probes on a new connection, after the member has been identified. */
  public void sendFirstProbes() {
    tokenCheck.introduce(hasLeaderInfo() && isVoter());
    probeWithToken();
    // Measure the latency again, because class loading distorts a JVM's first probe. After a
    // partial report, the status probe with the token does that.
    if (report == null || hasLeaderInfo()) {
      sender.expectResponse();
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
  public void onRefusal(Code code) {
    if (code == Code.NO_LEADER) {
      health().setLeaderless(true);
    }
    if (!health().isL7LoadBalancer()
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
