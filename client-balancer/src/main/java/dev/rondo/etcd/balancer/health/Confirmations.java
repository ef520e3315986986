package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.health.MemberEvidence.LatestProbe;
import dev.rondo.etcd.balancer.health.MemberEvidence.Quorum;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.ResponseTime;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Collects what shows that one member has a quorum, and is current. A member that answers a
 * linearizable read or a write has applied all that was committed before the request
 * <em>began</em>. So it is the start of a call that counts: a member that lags answers calls all
 * the time, but only old ones.
 *
 * <p>Calls report on any thread, and streams read on any. The rest runs in gRPC's synchronization
 * context.
 */
public final class Confirmations {
  private final TickClock clock;
  private final long createdAt;
  private final AtomicLong currentAt; // createdAt until the first confirmation
  private final ResponseTime time = new ResponseTime();

  private volatile long settledAt; // currentAt as it was one to two ticks ago
  private long currentAtLastTick;
  private volatile LatestProbe probe;
  private volatile long awaitedAt;
  private int awaitedTick;
  private long blindProbeAt; // the start of the latest probe that showed no revision
  private volatile long faultUntil;
  private volatile int confirmedTick = -1;
  private int refusedTick = -1;
  private volatile @Nullable Long leaderlessAt; // when the member last said that it sees none
  private long leaderlessSince; // when it first said so, without a sign of a leader since
  private volatile boolean mayRenewWhenDeposed = true; // unless the version is known

  Confirmations(TickClock clock) {
    this.clock = clock;
    this.createdAt = clock.nanoTime() - 1;
    this.currentAt = new AtomicLong(createdAt);
    this.settledAt = createdAt;
    this.currentAtLastTick = createdAt;
    this.awaitedAt = createdAt;
    this.blindProbeAt = createdAt;
    this.faultUntil = createdAt;
    this.probe = new LatestProbe(createdAt, false, createdAt, false);
  }

  /** Records a call that needed a quorum. Called for each, so it avoids volatile writes. */
  public void quorumShown() {
    int now = clock.now();
    if (confirmedTick != now) {
      confirmedTick = now;
    }
  }

  /** Records a call for keys that a quorum has confirmed. */
  public void revisionShown(long start, long took) {
    if (isAwaited() && start - awaitedAt >= 0) { // it has overtaken the probe, and stands for it
      time.probeAnswered(took);
    }
    time.responded(took);
    advanceTo(start);
  }

  private void advanceTo(long start) {
    currentAt.accumulateAndGet(start, (one, other) -> one - other > 0 ? one : other);
  }

  /** Records the start of a quorum probe. There is only one at a time. */
  public void probeStarted() {
    probe = new LatestProbe(clock.nanoTime(), true, probe.endedAt(), probe.wasRefused());
    if (!isAwaited()) {
      awaitedAt = probe.startedAt();
      awaitedTick = clock.now();
    }
    clock.start();
  }

  /** Records how long a probe has taken that was answered. */
  public void probeTook(long took) {
    time.probeAnswered(took);
  }

  /** Records that one member behind a balancer has failed a probe which another has answered. */
  public void memberFailed() {
    faultUntil = clock.nanoTime() + Limits.MAX_EVIDENCE_AGE;
  }

  /** Records that the probe was refused for its user, which shows a quorum but no revision. */
  public void probeWasBlind() {
    blindProbeAt = probe.startedAt();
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
    clock.start(); // the next tick may end a verdict
  }

  void setLeaderless(boolean isLeaderless) {
    leaderlessSince = isLastWordLeaderless() ? leaderlessSince : clock.nanoTime();
    leaderlessAt = isLeaderless ? clock.nanoTime() : null;
  }

  void setMayRenewWhenDeposed(boolean may) {
    mayRenewWhenDeposed = may;
  }

  /** Returns the evidence, and begins the next tick. */
  Quorum take() {
    long awaitedFor = isAwaited() ? clock.since(awaitedTick) : -1;
    long sinceConfirmed = clock.since(confirmedTick);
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

  boolean isLeaderless() {
    Long seenAt = leaderlessAt;
    return seenAt != null
        && clock.nanoTime() - seenAt < Limits.MAX_EVIDENCE_AGE
        && !isCurrentAt(seenAt);
  }

  /**
   * Returns whether the member has shown no leader since it said that it sees none, however long
   * ago.
   */
  boolean isLastWordLeaderless() {
    Long seenAt = leaderlessAt;
    return seenAt != null && !isCurrentAt(seenAt);
  }

  /** Returns whether it has just said so, or has said so for longer than an election takes. */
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

  boolean hasFaultyMember() {
    return faultUntil - clock.nanoTime() > 0;
  }

  OptionalLong settledAt(boolean needsRevision) {
    long known = settledAt;
    return known - (needsRevision ? blindProbeAt : createdAt) > 0
        ? OptionalLong.of(known)
        : OptionalLong.empty();
  }

  /**
   * A leader that waits for its disk may go on answering after it was deposed. Its successor
   * started the time of the lease anew, no earlier than when the probe began to wait.
   */
  long renewalCountsFrom(long sentAt) {
    long limit = awaitedAt + Limits.ELECTION_TIMEOUT;
    boolean isInDoubt = mayRenewWhenDeposed && isAwaited() && !probe.wasRefused();
    return isInDoubt && sentAt - limit > 0 ? limit : sentAt;
  }
}
