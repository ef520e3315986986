package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.monitor.HealthMonitor;
import dev.rondo.etcd.balancer.probe.MemberReport;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which member leads. It passes the reports of members to the {@link LeaderTracker}, and
 * probes them while none reports a leader: every second, or every 50 to 500 ms while calls wait for
 * one. While calls wait because the leader was disconnected, it also checks whether a quorum
 * responds through another member. Runs in gRPC's synchronization context, except for {@link
 * #leaderId}.
 */
public final class LeaderMonitor {
  private static final Duration RELAXED_INTERVAL = Duration.ofSeconds(1);
  private static final Duration URGENT_INTERVAL = Duration.ofMillis(50);
  private static final Duration MAX_URGENT_INTERVAL = Duration.ofMillis(500);

  /** Once the wait outlasts an election, the interval is this fraction of it. */
  private static final int WAIT_DIVISOR = 50;

  private final ContextTimers timers;
  private final LeaderTracker tracker;
  private final Supplier<Stream<ConnectedMember>> members;
  private final BooleanSupplier hasHeldCall;
  private final HealthMonitor health;
  private final Consumer<ConnectionEvent> events;
  private final Runnable onChange;
  private long ledTerm; // the latest term that is known to have had a leader; 0 if none is
  private long lostAt; // when the leader was last disconnected
  private boolean isUrgent; // writes would wait for a leader
  private long urgentSince;
  private boolean isHurrying; // the next search is an urgent one
  private boolean isStopped;
  private @Nullable Timer next;

  /**
   * Creates a monitor that does not probe yet.
   *
   * @param members returns those that are connected
   * @param hasHeldCall whether a call has found no connection to go to
   * @param onChange runs when writes may have to go elsewhere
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

  /** See {@link LeaderTracker#leaderId}. */
  public long leaderId() {
    return tracker.leaderId();
  }

  /** Handles a report of a member. */
  public void reportReceived(MemberReport report) {
    boolean wasTermKnown = tracker.term() != 0;
    if (!wasTermKnown || !report.hasLeaderInfo()) {
      checkTermsOfResponses();
    }
    if (!tracker.reportReceived(report)) {
      return;
    }
    if (wasTermKnown) {
      health.leaderChanged(report.leaderId() != 0); // before waiting writes start
      probeAll(); // each member reports itself whether it leads; at the start, all do so anyway
    }
    if (report.leaderId() != 0) {
      ledTerm = Math.max(ledTerm, report.term());
      events.accept(new ConnectionEvent.LeaderSeen(MemberId.of(report.leaderId()), report.term()));
    }
    onChange.run();
  }

  /**
   * Notices an election that no member reports, because that needs a valid token or an
   * administrator. A response has the term of the last entry that its member has applied, so that
   * term has had a leader.
   */
  private void checkTermsOfResponses() {
    long before = ledTerm;
    ledTerm =
        members.get().mapToLong(member -> member.connection().term()).reduce(before, Math::max);
    if (before != 0 && ledTerm > before) {
      health.leaderChanged(/* hasLeader= */ true);
    }
  }

  /**
   * Forgets the leader once no member says anything about it, as after the token has expired.
   * Writes would otherwise wait for news that needs a login, which only their refusal brings about.
   */
  public void forgetUnlessReported() {
    if (tracker.term() != 0 && reports().noneMatch(MemberReport::hasLeaderInfo)) {
      tracker.reset();
      onChange.run();
    }
  }

  /** Handles the disconnect of a member, with its last report; null if it had not reported. */
  public void memberDisconnected(@Nullable MemberReport member) {
    if (member != null && tracker.isLeader(member)) {
      lostAt = timers.scheduler().nanoTime();
    }
    tracker.memberDisconnected(member);
    if (members.get().findAny().isEmpty()) {
      ledTerm = 0; // a restore may lower it
    }
    if (reports().noneMatch(report -> report.term() >= tracker.term())) {
      tracker.termUnconfirmed();
    }
    probeAll(); // the other members notice first if this one is down
  }

  /** Handles news from a member, which may have been restored while a proxy kept its connection. */
  public void memberChanged(@Nullable MemberReport earlier, MemberReport report) {
    if (report.hasGoneBackFrom(earlier)) {
      tracker.termUnconfirmed();
    } else if (report.memberId() != 0) {
      tracker.memberChanged();
    }
  }

  /** Handles the Raft term in the response to a probe. */
  void termSeen(long term) {
    if (tracker.isNewTerm(term)) {
      probeAll();
    }
  }

  /** Handles a probe that began at this time, and has confirmed a quorum. */
  void quorumConfirmed(long startNanos) {
    if (tracker.isMissing() && startNanos - lostAt >= 0) {
      tracker.quorumConfirmed();
      onChange.run();
    }
  }

  /** Handles a restore, which may have lowered the term to this one; 0 if that is unknown. */
  public void storeReplaced(long term) {
    ledTerm = term;
    members.get().forEach(member -> member.connection().resetTerm(term));
  }

  public void clusterChanged(ConnectionEvent.ClusterChanged change) {
    ledTerm = 0;
    tracker.reset();
    events.accept(change);
  }

  private Stream<MemberReport> reports() {
    return members.get().map(ConnectedMember::report).filter(Objects::nonNull);
  }

  /** Asks all connected members for their leader. */
  public void probeAll() {
    members.get().forEach(member -> member.monitored().prober().leader());
  }

  /**
   * Starts, continues or stops the probes.
   *
   * @param isUrgent whether writes would wait for a leader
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
      // all clients lose the leader at once, so those that do not need it leave the members alone
      isHurrying = isUrgent && isLeaderNeeded();
      next = timers.schedule(this::search, isHurrying ? urgentInterval() : RELAXED_INTERVAL);
    }
  }

  /** Handles a call that has found no connection to go to. */
  public void callHeld() {
    if (isUrgent && !isHurrying && !isStopped) {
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

  /** Stops permanently, because the channel is closed. */
  public void stop() {
    isStopped = true;
    cancelNext();
  }

  private void cancelNext() {
    Timer.stop(next);
    next = null;
  }

  /** A write in flight may have been lost, which shows only once the next leader is known. */
  private boolean isLeaderNeeded() {
    return health.hasWrites() || hasHeldCall.getAsBoolean();
  }

  private void search() {
    next = null;
    if (isUrgent) {
      members.get().forEach(this::monitorIfLeader);
    }
    probeAll();
    if (isUrgent && tracker.isMissing()) {
      members.get().forEach(member -> member.monitored().quorum().probe());
    }
    update(isUrgent);
  }

  /** Calls wait until the leader names itself, so none of them would notice that it is silent. */
  private void monitorIfLeader(ConnectedMember member) {
    MemberReport report = member.report();
    if (report != null && tracker.isLeader(report)) {
      member.monitored().probes().expectResponse();
    }
  }
}
