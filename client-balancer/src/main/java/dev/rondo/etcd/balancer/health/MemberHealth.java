package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The health of the member behind one connection. This is the entry point for other packages: they
 * report evidence, mostly through {@link #liveness} and {@link #confirmations}, and read the
 * verdict and the actions that the {@link Judge} has derived from it.
 *
 * <p>Calls may report evidence, and routing may read the verdict, on any thread. Everything else
 * runs in gRPC's synchronization context.
 */
public final class MemberHealth {
  /** Why the member's data may be damaged. */
  public enum Damage {
    NONE,
    /** etcd has raised the {@code CORRUPT} alarm for the member. */
    ALARM,
    /** The member has confirmed a revision that differs from that of the other members. */
    DIVERGED
  }

  private final ClusterHealth cluster;
  private final LivenessTracker liveness;
  private final Confirmations confirmations;
  private final MemberLatency localLatency = new MemberLatency();
  private final MemberLatency quorumLatency = new MemberLatency();
  private final AtomicInteger defragmentations = new AtomicInteger(); // in flight
  private volatile boolean isL7LoadBalancer;
  private volatile Damage damage = Damage.NONE;
  private boolean isProxy;
  private volatile String version = "";
  private volatile boolean wasLeaderless; // at the latest ruling
  private volatile Ruling ruling;
  private boolean isVerdictNew;

  /** Creates the state for a new connection, whose member counts as healthy at first. */
  public MemberHealth(ClusterHealth cluster) {
    this.cluster = cluster;
    this.liveness = new LivenessTracker(cluster.clock);
    this.confirmations = new Confirmations(cluster.clock);
    this.ruling = Ruling.first(cluster.settings);
  }

  public TickClock clock() {
    return cluster.clock;
  }

  public LivenessTracker liveness() {
    return liveness;
  }

  public Confirmations confirmations() {
    return confirmations;
  }

  /**
   * Returns the recent call durations across all members: of writes if {@code areWrites} is true,
   * and otherwise of calls that are safe to retry.
   */
  public RecentCalls calls(boolean areWrites) {
    return areWrites ? cluster.writes : cluster.reads;
  }

  /**
   * Records that the connection leads to an L7 load balancer, such as nginx. The verdict then
   * describes the healthiest member behind it, because each probe is repeated until some member
   * answers.
   *
   * @param isProxy whether the load balancer is etcd's gRPC proxy, which serves all client streams
   *     from its own streams to etcd
   */
  public void becomeL7LoadBalancer(boolean isProxy) {
    this.isL7LoadBalancer = true;
    this.isProxy = isProxy;
  }

  public MemberLatency latency(ReadPath path) {
    return path == ReadPath.LOCAL ? localLatency : quorumLatency;
  }

  /** Returns the verdict that routing uses. */
  public MemberVerdict verdict() {
    boolean isSlow = localLatency.isSlow() || quorumLatency.isSlow();
    return Judge.verdict(ruling, wasLeaderless, damage != Damage.NONE, isDefragmenting(), isSlow);
  }

  /**
   * Returns the verdict to show to operators in logs and metrics. It differs from {@link #verdict}
   * in two ways. A member that keeps reporting that it has no leader stays {@code NO_QUORUM}:
   * routing soon tries such a member again, but that does not mean that it has recovered. And a
   * defragmentation that this client has requested is not reported, because it is not a fault.
   */
  public MemberVerdict reportedVerdict() {
    MemberVerdict now = verdict();
    MemberVerdict byLeader =
        confirmations.staysLeaderless() ? MemberVerdict.NO_QUORUM : MemberVerdict.HEALTHY;
    return switch (now) {
      case HEALTHY, DEFRAGMENTING -> byLeader;
      case SLOW -> byLeader == MemberVerdict.HEALTHY ? now : byLeader;
      case NO_QUORUM -> confirmations.isLeaderlessByLastReport() ? byLeader : now;
      default -> now;
    };
  }

  /** Returns a human-readable explanation of why this member has the given verdict. */
  public String reason(MemberVerdict verdict) {
    String noQuorum =
        confirmations.isLeaderlessByLastReport()
            ? "it sees no leader"
            : "a write and a quorum probe are unanswered";
    return switch (verdict) {
      case HEALTHY, NOT_CONNECTED -> "no problem detected";
      case SLOW ->
          "it answers reads "
              + slowBy().orElse(Duration.ZERO).toMillis()
              + " ms later than the quickest member";
      case DEFRAGMENTING -> "this client has asked it to defragment its store";
      case STALE -> "its watch heartbeats are overdue, which may be due to this client's network";
      case NO_QUORUM -> noQuorum;
      case BEHIND ->
          "reads are overdue at this member but not at others; check its disk and network";
      case CORRUPT ->
          damage == Damage.DIVERGED
              ? "its data differs from another member's data"
              : "etcd has raised the CORRUPT alarm for it, so its data may be damaged";
      case ISOLATED -> noQuorum + ", while another member has a quorum";
      case SILENT -> "it does not respond to a probe, while another member does" + silenceHint();
    };
  }

  /**
   * Returns a hint to append to the reason if a silent member still answers gRPC health checks, and
   * otherwise an empty string.
   */
  public String silenceHint() {
    return liveness.isStoreBlocked()
        ? " (its process is running, but may be blocked on disk I/O)"
        : "";
  }

  MemberEvidence takeEvidence(ConnectionState connection) {
    return new MemberEvidence(connection, liveness.take(), confirmations.take(), ruling);
  }

  void accept(Ruling next) {
    MemberVerdict before = Judge.verdict(ruling, wasLeaderless);
    boolean heldWrites = wants(WantedAction.HOLD_WRITES);
    ruling = next;
    wasLeaderless = isLeaderless();
    isVerdictNew |=
        Judge.verdict(ruling, wasLeaderless) != before
            || heldWrites != wants(WantedAction.HOLD_WRITES);
  }

  /**
   * Returns whether the judge's verdict, or its decision to hold writes back, has changed since the
   * previous call of this method.
   */
  public boolean takeVerdictChange() {
    boolean was = isVerdictNew;
    isVerdictNew = false;
    return was;
  }

  /** Returns whether the latest ruling requests or permits this action. */
  public boolean wants(WantedAction action) {
    return ruling.actions().contains(action);
  }

  /** Returns when the next watch heartbeat is due, or empty if none is needed. */
  public OptionalLong heartbeatAt() {
    return confirmations.isProbedSinceTick() ? OptionalLong.empty() : ruling.heartbeatAt();
  }

  /** Returns this member's thresholds, as computed at the latest tick. */
  public Limits limits() {
    return ruling.limits();
  }

  /** Returns whether the member has been sent a status probe, and no data has arrived since. */
  public boolean isProbed() {
    return ruling.liveness() instanceof Liveness.Probed;
  }

  /**
   * Returns whether the member has been silent for at least {@code time} since it was probed. An
   * answered health check restarts the count, and gives the member one extra probe timeout (see
   * {@code silentFor} in {@code Liveness.Probed}).
   */
  public boolean isSilentFor(Duration time) {
    return Duration.ofNanos(ruling.liveness().silentFor()).compareTo(time) >= 0;
  }

  /**
   * Returns whether the cluster is known to work without this silent member, so that writes should
   * stop waiting for it. A new leader counts immediately, without waiting for the next tick.
   */
  public boolean isBypassed() {
    return wants(WantedAction.GIVE_UP_WRITES)
        || (ruling.liveness().isSilentAlone(limits()) && liveness.peek().hasNewLeader());
  }

  /**
   * Records that a leader has been elected in a new Raft term. This clears the member's report that
   * it has no leader. If the member still has none, it will report that again.
   */
  public void leaderElected() {
    liveness.leaderElected();
    setLeaderless(false);
  }

  /**
   * Returns the shortest response time, once the identified member has answered another probe. The
   * identification alone says little, because it may have included the loading of classes.
   */
  public OptionalLong confirmedRoundTrip() {
    return liveness.confirmedRoundTrip();
  }

  /** Returns whether attempts on this path should prefer other members. */
  public boolean isSlow(ReadPath path) {
    return latency(path).isSlow();
  }

  /**
   * Returns how much slower this member is than the fastest member, on the read path with the
   * larger difference. Returns empty if the member is not slow.
   */
  public Optional<Duration> slowBy() {
    return Stream.of(localLatency, quorumLatency)
        .flatMap(latency -> latency.slowBy().stream())
        .max(Comparator.naturalOrder());
  }

  /** Records the start of a read that may be hedged. */
  public void readStarted() {
    cluster.readObserver.readStarted();
  }

  /** Records the duration of a successful read that could have been hedged. */
  public void readCompleted(ReadPath path, long nanos) {
    latency(path).readCompleted(nanos);
    cluster.readObserver.readCompleted(path);
  }

  /**
   * Records the duration of a successful login. A slow login suggests that a fleet of clients is
   * logging in, so the thresholds of all members grow for a while. For example, after a login that
   * took 800 ms, the client assumes a round-trip time of 800 ms, which then falls to the normal
   * value over the next 800 ms.
   */
  public void loggedIn(long took) {
    cluster.loggedIn(took);
  }

  /** Returns whether this client's latest login was so slow that others may still be queued. */
  public boolean mayBeHashing() {
    return cluster.hashingTime() > 0;
  }

  public void defragmentationStarted() {
    defragmentations.incrementAndGet();
  }

  public void defragmentationEnded() {
    defragmentations.decrementAndGet();
  }

  /**
   * Returns whether this client has a defragmentation in progress at the member, which may keep the
   * member from answering other requests.
   */
  public boolean isDefragmenting() {
    return defragmentations.get() > 0;
  }

  /** Records whether the member's data may be damaged, and returns whether that has changed. */
  public boolean setDamage(Damage found) {
    boolean hasChanged = found != damage;
    damage = found;
    return hasChanged;
  }

  /**
   * Returns the member's etcd version, or an empty string until the member has reported it. May be
   * called on any thread.
   */
  public String version() {
    return version;
  }

  /**
   * Records the member's etcd version, and whether a deposed leader of that version may keep
   * confirming lease renewals.
   */
  public void setVersion(String reported, boolean mayRenewWhenDeposed) {
    confirmations.setMayRenewWhenDeposed(mayRenewWhenDeposed);
    version = reported;
  }

  /**
   * Records whether the member reports that it has no leader. The verdict is updated immediately
   * instead of at the next tick, because it decides whether writes are held back.
   */
  public void setLeaderless(boolean isLeaderless) {
    confirmations.setLeaderless(isLeaderless);
    accept(ruling);
    if (isVerdictNew) {
      clock().start();
    }
  }

  /**
   * Returns whether the member has recently reported that it has no leader, and has not shown a
   * leader since.
   */
  public boolean isLeaderless() {
    return confirmations.isLeaderless();
  }

  /**
   * Returns whether the member has reported that it has no leader, and has not shown a leader
   * since. Unlike {@link #isLeaderless}, that report does not expire.
   */
  public boolean isLeaderlessByLastReport() {
    return confirmations.isLeaderlessByLastReport();
  }

  /** Returns whether the connection leads to an L7 load balancer. */
  public boolean isL7LoadBalancer() {
    return isL7LoadBalancer;
  }

  /**
   * Returns whether the connection leads to an L7 load balancer that may route a new stream to a
   * different member. etcd's gRPC proxy does not do that.
   */
  public boolean balancesStreams() {
    return isL7LoadBalancer && !isProxy;
  }

  /**
   * Returns whether recent probes have shown that some members behind the L7 load balancer are
   * faulty while others work.
   */
  public boolean hasFaultyMember() {
    return confirmations.hasFaultyMember();
  }

  /**
   * Returns whether the member is known to have applied everything that was committed before {@code
   * time}.
   */
  public boolean isCurrentAt(long time) {
    return confirmations.isCurrentAt(time);
  }

  /**
   * Returns the latest time at which the member is known to have been up to date, or empty if there
   * has been no confirmation yet.
   *
   * <p>The result deliberately trails by one to two ticks, which gives watch events time to arrive.
   * A confirmation can arrive before the events that it covers. If the connection failed just then,
   * a watch would count as up to date without having received those events.
   */
  public OptionalLong currentAt() {
    return confirmations.settledAt(/* needsRevision= */ false);
  }

  /**
   * Returns the same time as {@link #currentAt}, if the client has also learned the cluster's
   * revision for that time.
   *
   * <p>etcd checks a quorum probe's credentials only after it has contacted the leader. A rejection
   * for missing credentials or permissions therefore still confirms the member, but it contains no
   * revision. After such a probe, the result is empty until a later request has confirmed the
   * member with a revision.
   */
  public OptionalLong revisionShownAt() {
    return confirmations.settledAt(/* needsRevision= */ true);
  }

  /**
   * Returns the time from which the TTL may safely be counted for a lease renewal that was sent at
   * {@code sentAt} and has just been confirmed. The result is earlier than {@code sentAt} if the
   * member may be a deposed leader.
   */
  public long renewalCountsFrom(long sentAt) {
    return confirmations.renewalCountsFrom(sentAt);
  }

  /**
   * Estimates how long the member would currently take to answer a probe. Returns 0 if that is
   * unknown.
   */
  public long responseTime() {
    return Math.max(liveness.peek().presentTime(clock().nanoTime(), ruling), cluster.hashingTime());
  }
}
