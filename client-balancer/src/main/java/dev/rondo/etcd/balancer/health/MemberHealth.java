package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.latency.MemberLatency;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.RecentCalls;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The member of one connection, as other packages see it. They report evidence, mostly to {@link
 * #signs} and {@link #confirmations}, and read what the {@link Judge} has made of it.
 *
 * <p>Calls report their evidence, and routing reads the verdict, on any thread. The rest runs in
 * gRPC's synchronization context.
 */
public final class MemberHealth {
  private final ClusterHealth cluster;
  private final SignsOfLife signs;
  private final Confirmations confirmations;
  private final MemberLatency localLatency = new MemberLatency();
  private final MemberLatency quorumLatency = new MemberLatency();
  private final AtomicInteger defragmentations = new AtomicInteger(); // in flight
  private volatile boolean isBalancer;
  private volatile boolean isCorrupt;
  private boolean isProxy;
  private volatile String version = "";
  private volatile MemberVerdict judged = MemberVerdict.HEALTHY; // by the ruling
  private volatile Ruling ruling;
  private boolean isVerdictNew;

  /** Creates the health of a member of which nothing is known. */
  public MemberHealth(ClusterHealth cluster) {
    this.cluster = cluster;
    this.signs = new SignsOfLife(cluster.clock);
    this.confirmations = new Confirmations(cluster.clock);
    this.ruling = Ruling.first(cluster.settings);
  }

  public TickClock clock() {
    return cluster.clock;
  }

  public SignsOfLife signs() {
    return signs;
  }

  public Confirmations confirmations() {
    return confirmations;
  }

  /** Returns the times of the channel's writes, or of its calls that may be retried. */
  public RecentCalls calls(boolean areWrites) {
    return areWrites ? cluster.writes : cluster.reads;
  }

  /**
   * Records that the connection leads to a balancer of requests, such as nginx. The verdict is then
   * about the best of its members, because probes are repeated until one answers.
   *
   * @param isProxy whether it is etcd's gRPC proxy, which serves all streams from its own
   */
  public void becomeBalancer(boolean isProxy) {
    this.isBalancer = true;
    this.isProxy = isProxy;
  }

  public MemberLatency latency(ReadPath path) {
    return path == ReadPath.LOCAL ? localLatency : quorumLatency;
  }

  /**
   * Returns the verdict. The member is slow if it is slow on either path. A corrupt member counts
   * as behind: its data is not that of the others, and a new verdict would break the exhaustive
   * switches of applications.
   */
  public MemberVerdict verdict() {
    MemberVerdict now = judged;
    if (now != MemberVerdict.HEALTHY) {
      return now;
    }
    if (isCorrupt) {
      return MemberVerdict.BEHIND;
    }
    if (isDefragmenting()) {
      return MemberVerdict.DEFRAGMENTING;
    }
    return localLatency.isSlow() || quorumLatency.isSlow()
        ? MemberVerdict.SLOW
        : MemberVerdict.HEALTHY;
  }

  /**
   * Returns the verdict for operators. Routing soon tries a member again that has seen no leader,
   * but that is no sign of its recovery. A defragmentation that this client has asked for is no
   * fault.
   */
  public MemberVerdict reportedVerdict() {
    MemberVerdict now = verdict();
    MemberVerdict byLeader =
        confirmations.staysLeaderless() ? MemberVerdict.NO_QUORUM : MemberVerdict.HEALTHY;
    return switch (now) {
      case HEALTHY, DEFRAGMENTING -> byLeader;
      case SLOW -> byLeader == MemberVerdict.HEALTHY ? now : byLeader;
      case NO_QUORUM -> confirmations.isLastWordLeaderless() ? byLeader : now;
      default -> now;
    };
  }

  /** Returns the evidence for a verdict that this member has, for people. */
  public String reason(MemberVerdict verdict) {
    String noQuorum =
        confirmations.isLastWordLeaderless()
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
          isCorrupt
              ? "etcd has raised the CORRUPT alarm for it, so its data may be damaged"
              : "reads are overdue at this member but not at others; check its disk and network";
      case ISOLATED -> noQuorum + ", while another member has a quorum";
      case SILENT -> "it does not respond to a probe, while another member does" + silenceHint();
    };
  }

  /** Returns what to add to a reason, if more is known about why the member is silent. */
  public String silenceHint() {
    return signs.isStoreBlocked()
        ? " (its process is running, but may be blocked on disk I/O)"
        : "";
  }

  MemberEvidence takeEvidence(ConnectionState connection) {
    return new MemberEvidence(connection, signs.take(), confirmations.take(), ruling);
  }

  void accept(Ruling next) {
    MemberVerdict before = judged;
    ruling = next;
    judged = next.verdict(isLeaderless());
    isVerdictNew |= judged != before;
  }

  /** Returns whether the ruling has changed the verdict since the last call. */
  public boolean takeVerdictChange() {
    boolean was = isVerdictNew;
    isVerdictNew = false;
    return was;
  }

  /** Returns whether the latest ruling asks for this action, or allows it. */
  public boolean wants(WantedAction action) {
    return ruling.actions().contains(action);
  }

  /** Returns the limits for this member at the latest tick. */
  public Limits limits() {
    return ruling.limits();
  }

  /** Returns whether a probe waits, and no data has arrived since. */
  public boolean isProbed() {
    return ruling.liveness() instanceof Liveness.Probed;
  }

  /** Returns whether the member has been silent for this long. */
  public boolean isSilentFor(Duration time) {
    return Duration.ofNanos(ruling.liveness().silentFor()).compareTo(time) >= 0;
  }

  /** Returns whether writes need no longer wait here. An election counts before the next tick. */
  public boolean isBypassed() {
    return wants(WantedAction.GIVE_UP_WRITES)
        || (wants(WantedAction.GIVE_UP_CALLS) && signs.peek().hasNewLeader());
  }

  /** Records that another term has a leader. A member that still sees none will say so again. */
  public void leaderElected() {
    signs.leaderElected();
    setLeaderless(false);
  }

  /** Returns whether attempts on this path should prefer other members. */
  public boolean isSlow(ReadPath path) {
    return latency(path).isSlow();
  }

  /** Returns by how much the member is slow, on the path where that is most. */
  public Optional<Duration> slowBy() {
    return Stream.of(localLatency, quorumLatency)
        .flatMap(latency -> latency.slowBy().stream())
        .max(Comparator.naturalOrder());
  }

  /** Records the start of a read that may be copied. */
  public void readStarted() {
    cluster.readObserver.readStarted();
  }

  /** Records the success of such a read. */
  public void readCompleted(ReadPath path, long nanos) {
    latency(path).readCompleted(nanos);
    cluster.readObserver.readCompleted(path);
  }

  /** Records a login. A slow one shows a fleet, for which other members may need as long again. */
  public void loggedIn(long took) {
    cluster.loggedIn(took);
  }

  public void defragmentationStarted() {
    defragmentations.incrementAndGet();
  }

  public void defragmentationEnded() {
    defragmentations.decrementAndGet();
  }

  /** Returns whether a request of this client may keep the member from responding to others. */
  public boolean isDefragmenting() {
    return defragmentations.get() > 0;
  }

  /** Returns whether etcd has raised the {@code CORRUPT} alarm for this member. */
  public boolean isCorrupt() {
    return isCorrupt;
  }

  public void setCorrupt(boolean isCorrupt) {
    this.isCorrupt = isCorrupt;
  }

  /** Returns the member's version of etcd, to any thread; empty until it has reported one. */
  public String version() {
    return version;
  }

  /** Records the version, and whether that may confirm renewals after it was deposed. */
  public void setVersion(String reported, boolean mayRenewWhenDeposed) {
    confirmations.setMayRenewWhenDeposed(mayRenewWhenDeposed);
    version = reported;
  }

  /**
   * Records whether the member sees no leader. That takes effect at once: writes may wait for it.
   */
  public void setLeaderless(boolean isLeaderless) {
    confirmations.setLeaderless(isLeaderless);
    accept(ruling);
    if (isVerdictNew) {
      clock().start();
    }
  }

  /** Returns whether the member has lately said that it sees no leader, and not shown one since. */
  public boolean isLeaderless() {
    return confirmations.isLeaderless();
  }

  /**
   * Returns whether the member has reported that it has no leader, and has not shown a leader
   * since. Unlike {@link #isLeaderless}, that report does not expire.
   */
  public boolean isLastWordLeaderless() {
    return confirmations.isLastWordLeaderless();
  }

  /** Returns whether the connection leads to a balancer of requests. */
  public boolean isBalancer() {
    return isBalancer;
  }

  /** Returns whether it leads to one that may give a new stream to another member. */
  public boolean balancesStreams() {
    return isBalancer && !isProxy;
  }

  /** Returns whether probes have just shown that some members behind it fail while others work. */
  public boolean hasFaultyMember() {
    return confirmations.hasFaultyMember();
  }

  /** Returns whether the member is known to have all that was committed before this time. */
  public boolean isCurrentAt(long time) {
    return confirmations.isCurrentAt(time);
  }

  /**
   * Returns the latest time at which the member is known to have been current, as it was known a
   * moment ago. A confirmation may overtake the events that it covers, and those may never arrive.
   */
  public OptionalLong currentAt() {
    return confirmations.settledAt(/* needsRevision= */ false);
  }

  /** As {@link #currentAt}, but empty if that confirmation has shown no revision. */
  public OptionalLong revisionShownAt() {
    return confirmations.settledAt(/* needsRevision= */ true);
  }

  /** Returns from when a renewal counts that was sent at this time, and has just been answered. */
  public long renewalCountsFrom(long sentAt) {
    return confirmations.renewalCountsFrom(sentAt);
  }

  /** Returns how long the member may take for a probe at present; 0 if that is not known. */
  public long responseTime() {
    return Math.max(signs.peek().presentTime(clock().nanoTime(), ruling), cluster.hashingTime());
  }
}
