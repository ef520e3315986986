package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.health.MemberEvidence.LatestProbe;
import dev.rondo.etcd.balancer.health.MemberEvidence.Quorum;
import dev.rondo.etcd.balancer.health.TimedProbe.ProbeResult;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Collects the evidence that one member has a quorum and is up to date ("current"). A confirmation
 * is a successful linearizable read, write or quorum probe. It proves that the member has applied
 * everything that was committed before the request <em>started</em>. This class therefore records
 * when the request started, not when it was answered: a lagging member also sends responses all the
 * time, but only to old requests.
 *
 * <p>Calls may report, and streams may read, on any thread. Everything else runs in gRPC's
 * synchronization context.
 */
public final class Confirmations {
  /** How late a heartbeat can be: it may wait for its slot, and for a tick. */
  private static final long MAX_HEARTBEAT_DELAY = Limits.ProbeLimits.HEARTBEAT_SLOT + Limits.TICK;

  private final TickClock clock;
  private final long createdAt;
  private final AtomicLong currentAt; // equals createdAt until the first confirmation
  private final ResponseTime time = new ResponseTime();

  private volatile long settledAt; // the value of currentAt one to two ticks ago
  private long currentAtLastTick;
  private volatile LatestProbe probe;
  private volatile long awaitedAt;
  private int awaitedTick;
  private boolean isProbedSinceTick;
  private long probeWithoutRevisionAt; // the start of the latest probe that returned no revision
  private volatile long faultUntil;
  private volatile int confirmedTick = -1;
  private int refusedTick = -1;
  private volatile @Nullable Long leaderlessAt; // when the member last reported having no leader
  private long leaderlessSince; // the first of an unbroken series of such reports
  private volatile boolean mayRenewWhenDeposed = true; // assumed until the version is known

  Confirmations(TickClock clock) {
    this.clock = clock;
    this.createdAt = clock.nanoTime() - 1;
    this.currentAt = new AtomicLong(createdAt);
    this.settledAt = createdAt;
    this.currentAtLastTick = createdAt;
    this.awaitedAt = createdAt;
    this.probeWithoutRevisionAt = createdAt;
    this.faultUntil = createdAt;
    this.probe = new LatestProbe(createdAt, false, createdAt, false);
  }

  /**
   * Records the success of a write of any kind or of a linearizable read, which proves that the
   * member has a quorum. If the call also proves that the member is up to date, the caller calls
   * {@link #revisionShown} as well.
   *
   * <p>This runs for every such call, so it writes the volatile field at most once per tick.
   */
  public void quorumShown() {
    int now = clock.now();
    if (confirmedTick != now) {
      confirmedTick = now;
    }
  }

  /**
   * Records the success of a linearizable read or a write of keys, which proves that the member was
   * up to date at {@code start}.
   */
  public void revisionShown(long start, long took) {
    // The call started after the unanswered probe, so it can serve as that probe's answer.
    if (isAwaited() && start - awaitedAt >= 0) {
      time.probeAnswered(took);
    }
    time.responded(took);
    advanceTo(start);
  }

  private void advanceTo(long start) {
    currentAt.accumulateAndGet(start, (one, other) -> one - other > 0 ? one : other);
  }

  /** Records the start of a quorum probe. At most one is in flight at a time. */
  public void probeStarted() {
    probe = new LatestProbe(clock.nanoTime(), true, probe.endedAt(), probe.wasRefused());
    isProbedSinceTick = true;
    if (!isAwaited()) {
      awaitedAt = probe.startedAt();
      awaitedTick = clock.now();
    }
    clock.start();
  }

  /** Records the duration of an answered quorum probe. */
  public void probeTook(long took) {
    time.probeAnswered(took);
  }

  /**
   * Records that some member behind an L7 load balancer is faulty: one copy of a probe was
   * answered, while an earlier copy was not.
   */
  public void memberFailed() {
    faultUntil = clock.nanoTime() + Limits.MAX_EVIDENCE_AGE;
  }

  /**
   * Records that etcd rejected the probe because of missing credentials or permissions. etcd checks
   * those only after it has contacted the leader, so the rejection confirms a quorum, but it
   * contains no revision.
   */
  public void probeShowedNoRevision() {
    probeWithoutRevisionAt = probe.startedAt();
  }

  public void probeEnded(ProbeResult result) {
    long start = probe.startedAt();
    probe = new LatestProbe(start, false, clock.nanoTime(), result == ProbeResult.REFUSED);
    if (result == ProbeResult.ANSWERED) {
      quorumShown();
      advanceTo(start);
    } else if (result == ProbeResult.REFUSED) {
      refusedTick = clock.now();
    }
    clock.start(); // the next tick may clear a verdict
  }

  void setLeaderless(boolean isLeaderless) {
    leaderlessSince = isLeaderlessByLastReport() ? leaderlessSince : clock.nanoTime();
    leaderlessAt = isLeaderless ? clock.nanoTime() : null;
  }

  void setMayRenewWhenDeposed(boolean may) {
    mayRenewWhenDeposed = may;
  }

  /** Returns the evidence for the current tick, and starts collecting for the next tick. */
  Quorum take() {
    // Ticks leave out the client's pauses, but overstate a wait that began between two ticks.
    long awaitedFor =
        isAwaited() ? Math.min(clock.since(awaitedTick), clock.nanoTime() - awaitedAt) : -1;
    long sinceConfirmed = clock.since(confirmedTick);
    isProbedSinceTick = false;
    settledAt = currentAtLastTick;
    currentAtLastTick = currentAt.get();
    return new Quorum(
        currentAtLastTick,
        awaitedAt,
        awaitedFor,
        time.latest(),
        sinceConfirmed,
        Math.min(sinceConfirmed, clock.since(refusedTick)),
        isLeaderless(),
        mayRenewWhenDeposed,
        probe);
  }

  /**
   * Returns whether the member has reported that it has no leader within {@link
   * Limits#MAX_EVIDENCE_AGE}, and has not shown a leader since. Verdicts for routing use this.
   */
  boolean isLeaderless() {
    Long seenAt = leaderlessAt;
    return seenAt != null
        && clock.nanoTime() - seenAt < Limits.MAX_EVIDENCE_AGE
        && !isCurrentAt(seenAt);
  }

  /**
   * Returns whether the member has reported that it has no leader, and has not shown a leader
   * since. Unlike in {@link #isLeaderless}, the report does not expire.
   */
  boolean isLeaderlessByLastReport() {
    Long seenAt = leaderlessAt;
    return seenAt != null && !isCurrentAt(seenAt);
  }

  /**
   * Returns whether logs and metrics should show the member as having no leader. This state begins
   * with a "no leader" response, and any sign that the member has a leader ends it.
   *
   * <p>The state also expires two election timeouts after the latest such response, which is enough
   * for an election. But it does not expire if the first and the latest response are further apart
   * than that, with no sign of a leader in between.
   */
  boolean staysLeaderless() {
    Long seenAt = leaderlessAt;
    long election = 2 * Limits.ELECTION_TIMEOUT;
    return seenAt != null
        && !isCurrentAt(seenAt)
        && (clock.nanoTime() - seenAt < election || seenAt - leaderlessSince > election);
  }

  boolean isCurrentAt(long moment) {
    return currentAt.get() - moment >= 0;
  }

  private boolean isAwaited() {
    return !isCurrentAt(awaitedAt);
  }

  boolean isProbedSinceTick() {
    return isProbedSinceTick;
  }

  boolean hasFaultyMember() {
    return faultUntil - clock.nanoTime() > 0;
  }

  OptionalLong settledAt(boolean needsRevision) {
    long known = settledAt;
    return known - (needsRevision ? probeWithoutRevisionAt : createdAt) > 0
        ? OptionalLong.of(known)
        : OptionalLong.empty();
  }

  /**
   * Returns the time from which the TTL of a confirmed lease renewal may safely be counted. This is
   * normally {@code sentAt}.
   *
   * <p>On old etcd versions, a leader that is waiting for its disk may keep confirming renewals
   * after it has been deposed. While a quorum probe is unanswered, the result is therefore capped
   * at a little less than one election timeout after the start of that probe.
   *
   * <p>Suppose that a probe sent at time T is still unanswered. The previous heartbeat confirmed
   * the quorum at most one interval plus {@link #MAX_HEARTBEAT_DELAY} before T, and the other
   * members wait for an election timeout before they elect a new leader. So a new leader, if there
   * is one, took office no earlier than that delay before T. A new leader restarts each lease's TTL
   * and adds an election timeout. This reasoning does not hold if the heartbeat interval is
   * configured to be longer than the election timeout.
   */
  long renewalCountsFrom(long sentAt) {
    long limit = awaitedAt + Limits.ELECTION_TIMEOUT - MAX_HEARTBEAT_DELAY;
    boolean isInDoubt = mayRenewWhenDeposed && isAwaited() && !probe.wasRefused();
    return isInDoubt && sentAt - limit > 0 ? limit : sentAt;
  }
}
