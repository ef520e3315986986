package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which member is the Raft leader. Passes the members' reports to the {@link
 * LeaderTracker}, which holds the result, and sends the probes that are needed to get new reports.
 *
 * <p>While the leader is unknown, this class probes all connected members: normally once a second,
 * but every 50 to 500 ms while calls are waiting for a leader.
 *
 * <p>If writes have to wait because the client has lost its connection to the leader, this class
 * also sends quorum probes (linearizable reads) to the other members. A successful quorum probe
 * shows that the leader is alive, so that writes can go through those members.
 *
 * <p>A whole fleet of clients loses the leader at the same moment. So unless a call needs the
 * leader, the first probes wait until an election is likely to be over.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #leaderId}.
 */
public final class LeaderMonitor {
  private static final Duration RELAXED_INTERVAL = Duration.ofSeconds(1);
  private static final Duration URGENT_INTERVAL = Duration.ofMillis(50);
  private static final Duration MAX_URGENT_INTERVAL = Duration.ofMillis(500);

  /** How long the other members typically need to replace a leader that has crashed. */
  private static final Duration ELECTION = Duration.ofMillis(1500);

  /**
   * Slows down the probes during a long wait for a leader. The probe interval is the time waited so
   * far divided by this number, but at least {@link #URGENT_INTERVAL} and at most {@link
   * #MAX_URGENT_INTERVAL}. The interval therefore starts to grow only after 2.5 s, which is longer
   * than a normal election.
   */
  private static final int WAIT_DIVISOR = 50;

  private final ContextTimers timers;
  private final LeaderTracker tracker;
  private final Supplier<Stream<ConnectedMember>> members;
  private final BooleanSupplier hasHeldCall;
  private final HealthMonitor health;
  private final Consumer<ConnectionEvent> events;
  private final Runnable onChange;
  private long lastTermWithLeader; // 0 if no Raft term is known to have had a leader
  private long lostAt; // when the client last lost its connection to the leader
  private boolean isUrgent; // whether a write would have to wait for a leader now
  private long urgentSince;
  private boolean isProbingFast; // whether the next probes are scheduled at the short interval
  private boolean isStopped;
  private @Nullable Timer next;
  private @Nullable Timer handoverEnd;

  /**
   * Creates a monitor that does not probe yet.
   *
   * @param members returns the connected members
   * @param hasHeldCall returns whether a call is waiting because no suitable member is available
   * @param onChange runs when the leader information has changed, so that writes may have to be
   *     routed differently
   */
  public LeaderMonitor(
      ContextTimers timers,
      LeaderTracker tracker,
      Supplier<Stream<ConnectedMember>> members,
      BooleanSupplier hasHeldCall,
      HealthMonitor health,
      Consumer<ConnectionEvent> events,
      Runnable onChange) {
    this.timers = timers;
    this.tracker = tracker;
    this.members = members;
    this.hasHeldCall = hasHeldCall;
    this.health = health;
    this.events = events;
    this.onChange = onChange;
  }

  /** Returns the leader's member ID, or 0 if there is no leader or it is unknown. */
  public long leaderId() {
    return tracker.leaderId();
  }

  /**
   * Handles a member's report, and announces the change if the report shows a new term or leader.
   */
  public void reportReceived(MemberReport report) {
    boolean wasTermKnown = tracker.term() != 0;
    if (!wasTermKnown || !report.hasLeaderInfo()) {
      checkTermsOfResponses();
    }
    // After an outage the tracker starts over, but the same term and leader are no election.
    boolean isSameLeader = report.term() == tracker.term() && report.leaderId() == leaderId();
    if (!tracker.reportReceived(report)) {
      return;
    }
    if (wasTermKnown && !isSameLeader) {
      health.leaderChanged(report.leaderId() != 0); // before the waiting writes are released
      // The leader must confirm its role. At startup, all members are probed anyway.
      members.get().filter(other -> !report.equals(other.report())).forEach(this::probe);
    }
    if (report.leaderId() != 0) {
      lastTermWithLeader = Math.max(lastTermWithLeader, report.term());
      events.accept(new ConnectionEvent.LeaderSeen(MemberId.of(report.leaderId()), report.term()));
    }
    onChange.run();
  }

  /**
   * Detects an election from the Raft terms in ordinary responses. The client needs this when it is
   * not allowed to read the members' status, which names the leader. Some etcd versions show the
   * status only to administrators, and later versions only to clients with a valid token.
   *
   * <p>A response carries the term of the last Raft entry that its member has applied. A higher
   * term therefore shows that a leader was elected in that term.
   */
  private void checkTermsOfResponses() {
    long before = lastTermWithLeader;
    lastTermWithLeader =
        members.get().mapToLong(member -> member.connection().term()).reduce(before, Math::max);
    if (before != 0 && lastTermWithLeader > before) {
      health.leaderChanged(/* hasLeader= */ true);
    }
  }

  /**
   * Forgets the leader if no connected member reports leader information any more, for example
   * because the client's token has expired.
   *
   * <p>Otherwise writes could wait forever. They would wait for a report about the leader, that
   * report needs a new token, and the client gets a new token only after a call has been sent and
   * rejected.
   */
  public void forgetUnlessReported() {
    if (tracker.term() != 0 && reports().noneMatch(MemberReport::hasLeaderInfo)) {
      tracker.reset();
      onChange.run();
    }
  }

  /**
   * Handles a GOAWAY from a member, which usually means that the member is shutting down. If that
   * member is the leader, new writes wait for its successor, for at most {@link Limits#HANDOVER}.
   * The GOAWAY may also come from a proxy, or from a server that limits the age of connections, so
   * writes continue as soon as the client has reconnected to the same leader.
   *
   * @param member the member's last report; null if it never reported
   */
  public void memberSentGoAway(@Nullable MemberReport member) {
    if (member != null && tracker.isLeader(member)) {
      tracker.setHandover(true);
      Timer.stop(handoverEnd);
      handoverEnd = timers.schedule(this::endHandover, Limits.HANDOVER);
    }
  }

  private void endHandover() {
    tracker.setHandover(false);
    onChange.run();
  }

  /**
   * Handles the loss of the connection to a member.
   *
   * @param member the member's last report; null if it never reported
   */
  public void memberDisconnected(@Nullable MemberReport member) {
    if (member != null && tracker.isLeader(member)) {
      lostAt = timers.scheduler().nanoTime();
    }
    tracker.memberDisconnected(member);
    if (members.get().findAny().isEmpty()) {
      lastTermWithLeader = 0; // the cluster may come back from a restore with a lower term
    }
    if (reports().noneMatch(report -> report.term() >= tracker.term())) {
      tracker.termUnconfirmed();
    }
    if (!isTooEarlyToAsk()) {
      probeAll(); // if the member is down, the other members will be the first to know
    }
  }

  /**
   * Handles a report that differs from the same member's previous report. A proxy can keep the
   * connection open while the member is restarted or restored from a backup, so a changed report
   * may be the only sign of either event.
   */
  public void memberChanged(@Nullable MemberReport earlier, MemberReport report) {
    if (report.hasGoneBackFrom(earlier)) {
      tracker.termUnconfirmed();
    } else if (report.memberId() != 0) {
      tracker.memberChanged();
    }
  }

  /**
   * Handles the Raft term in a probe response. A new term means that there has been an election, so
   * all members are asked for their leader.
   */
  void termSeen(long term) {
    if (tracker.isNewTerm(term)) {
      probeAll();
    }
  }

  /**
   * Handles a successful quorum probe. If the probe started after the client lost its connection to
   * the leader, it shows that the cluster still has a working leader.
   *
   * @param startNanos when the probe started
   */
  void quorumConfirmed(long startNanos) {
    if (tracker.isMissing() && startNanos - lostAt >= 0) {
      tracker.quorumConfirmed();
      onChange.run();
    }
  }

  /**
   * Handles a restore from a backup, which may have lowered the Raft term.
   *
   * @param term the term of the restored cluster; 0 if it is unknown
   */
  public void storeReplaced(long term) {
    lastTermWithLeader = term;
    members.get().forEach(member -> member.connection().resetTerm(term));
  }

  public void clusterChanged(ConnectionEvent.ClusterChanged change) {
    lastTermWithLeader = 0;
    tracker.reset();
    events.accept(change);
  }

  private Stream<MemberReport> reports() {
    return members.get().map(ConnectedMember::report).filter(Objects::nonNull);
  }

  /** Asks all connected members which member is the leader. */
  public void probeAll() {
    members.get().forEach(this::probe);
  }

  private void probe(ConnectedMember member) {
    member.monitored().prober().leader();
  }

  /**
   * Schedules the next round of probes if the leader still has to be found, and otherwise stops
   * probing.
   *
   * @param isUrgent true if a new write would have to wait for the client to find the leader,
   *     although voting members are connected. The client then probes once a second, or at the
   *     short interval while a call actually {@linkplain #isLeaderNeeded depends on the leader}.
   */
  public void update(boolean isUrgent) {
    if (isStopped || (next != null && isUrgent == this.isUrgent)) {
      return;
    }
    cancelNext();
    if (isUrgent && !this.isUrgent) {
      urgentSince = timers.scheduler().nanoTime();
    }
    this.isUrgent = isUrgent;
    if (isUrgent || tracker.isUnknown()) {
      // All clients lose the leader at the same moment. To spare the members, only a client whose
      // calls need the leader probes at the short interval.
      isProbingFast = isUrgent && isLeaderNeeded();
      next = timers.schedule(this::search, isProbingFast ? urgentInterval() : RELAXED_INTERVAL);
    }
  }

  /**
   * Handles a call that has to wait because no suitable member is available. If the client is
   * looking for the leader at the long interval, it probes immediately and changes to the short
   * interval.
   */
  public void callHeld() {
    if (isUrgent && !isProbingFast && !isStopped) {
      cancelNext();
      search();
    }
  }

  private Duration urgentInterval() {
    Scheduler scheduler = timers.scheduler();
    long nanos =
        Math.min(
            scheduler.since(urgentSince).toNanos() / WAIT_DIVISOR, MAX_URGENT_INTERVAL.toNanos());
    long jittered = nanos - scheduler.random().nextLong(nanos / 4 + 1);
    return Duration.ofNanos(Math.max(URGENT_INTERVAL.toNanos(), jittered));
  }

  /** Stops probing permanently. Called when the gRPC channel is closed. */
  public void stop() {
    isStopped = true;
    cancelNext();
    Timer.stop(handoverEnd);
  }

  private void cancelNext() {
    Timer.stop(next);
    next = null;
  }

  /**
   * Returns whether any call depends on finding the leader quickly. Besides waiting calls, this
   * includes writes in flight: an election may have dropped such a write, and the client can detect
   * that only once it knows the new leader.
   */
  private boolean isLeaderNeeded() {
    return health.hasWrites() || hasHeldCall.getAsBoolean();
  }

  private void search() {
    next = null;
    if (isUrgent) {
      members.get().forEach(this::monitorIfLeader);
    }
    if (!isTooEarlyToAsk()) {
      probeAll();
      if (isUrgent && tracker.isMissing()) {
        members.get().forEach(member -> member.monitored().quorum().probe());
      }
    }
    update(isUrgent);
  }

  /**
   * Returns whether the leader may have just crashed, and no call needs its successor. The other
   * members have no news until they have held an election.
   */
  private boolean isTooEarlyToAsk() {
    return tracker.isMissing()
        && !tracker.isHandover()
        && timers.scheduler().since(lostAt).compareTo(ELECTION) < 0
        && !isLeaderNeeded();
  }

  /**
   * Starts the liveness check for this member if it is the reported leader. Normally a call in
   * flight starts that check. But calls that need the leader are held back until the leader itself
   * confirms its role, so the leader might have no call in flight. Without this method, the client
   * would then not notice that the leader has stopped responding.
   */
  private void monitorIfLeader(ConnectedMember member) {
    MemberReport report = member.report();
    if (report != null && tracker.isLeader(report)) {
      member.monitored().probes().expectResponse();
    }
  }
}
