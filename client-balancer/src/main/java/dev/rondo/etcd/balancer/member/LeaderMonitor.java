package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.LeaderLimits;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which member is the Raft leader. Passes the members' reports to the {@link
 * LeaderTracker}, which holds the result, and asks the members for new reports when an event
 * suggests an election. While the leader stays unknown, {@link ProbeSchedule} asks again.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #leaderId}.
 */
public final class LeaderMonitor {

  private final ContextTimers timers;
  private final LeaderTracker tracker;
  private final Supplier<Stream<ConnectedMember>> members;
  private final BooleanSupplier hasHeldCall;
  private final HealthMonitor health;
  private final Consumer<ConnectionEvent> events;
  private final Runnable onChange;
  private long lastTermWithLeader; // 0 if no Raft term is known to have had a leader
  private long lostAt; // when the client last lost its connection to the leader
  private OptionalLong writesHeldSince = OptionalLong.empty();
  private @Nullable Timer handoverEnd;

  /**
   * Creates a monitor.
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
    if (untilElection() <= 0) {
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
    member.prober().leader();
  }

  /** Records whether a new write would have to wait for a leader although voters are connected. */
  public void setWritesHeld(boolean areHeld) {
    if (!areHeld) {
      writesHeldSince = OptionalLong.empty();
    } else if (writesHeldSince.isEmpty()) {
      writesHeldSince = OptionalLong.of(timers.scheduler().nanoTime());
    }
  }

  /** Returns since when new writes have had to wait for a leader, or empty if they need not. */
  OptionalLong writesHeldSince() {
    return writesHeldSince;
  }

  /** Returns whether the client has just lost the leader, so that an election may be under way. */
  boolean mayBeElecting() {
    return tracker.isMissing() && timers.scheduler().nanoTime() - lostAt < LeaderLimits.ELECTION;
  }

  LeaderTracker tracker() {
    return tracker;
  }

  /** Stops permanently. Called when the gRPC channel is closed. */
  public void stop() {
    Timer.stop(handoverEnd);
  }

  /**
   * Returns whether any call depends on finding the leader quickly. Besides waiting calls, this
   * includes writes in flight: an election may have dropped such a write, and the client can detect
   * that only once it knows the new leader.
   */
  boolean isLeaderNeeded() {
    return health.hasWrites() || hasHeldCall.getAsBoolean();
  }

  /**
   * Returns how much longer the members should not be asked, or 0. If the leader may have just
   * crashed, the other members have no news until they have held an election. A whole fleet of
   * clients loses the leader at the same moment, so a client asks earlier only if its calls need a
   * leader.
   */
  long untilElection() {
    return tracker.isMissing() && !tracker.isHandover() && !isLeaderNeeded()
        ? Math.max(0, lostAt + LeaderLimits.ELECTION - timers.scheduler().nanoTime())
        : 0;
  }
}
