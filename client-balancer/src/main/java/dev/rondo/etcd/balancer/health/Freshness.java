package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How fresh the data of one member is known to be. A member that answers a linearizable read or a
 * write has applied all that was committed before the request <em>began</em>. So it is the start of
 * a call that counts: a member that lags answers calls all the time, but only old ones.
 *
 * <p>Times are those of the scheduler, in nanoseconds, unless they are called ticks. Calls report
 * on any thread, and streams read on any. The rest runs in gRPC's synchronization context.
 */
public final class Freshness {
  /** How often other members have to answer while this one does not, before it is behind. */
  private static final int OVERTAKES = 2;

  /** A member is stale while its confirmations take this long. An election is usually shorter. */
  private static final Duration STALE_AFTER = Duration.ofSeconds(2);

  /** With etcd's default times, a new leader adds at least this to each lease. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  private static final long UNKNOWN = Long.MAX_VALUE;

  private final TickClock clock;
  private final long createdAt;
  private final AtomicLong currentAt; // createdAt until the first confirmation
  private volatile long settledAt; // currentAt as it was one to two ticks ago
  private long currentAtLastTick;
  private volatile long took; // by the latest probe, or by a quicker call since
  private volatile long awaitedSince; // the start of the oldest probe that is not made up for
  private volatile boolean isRefusing; // the latest probe has failed at once
  private volatile boolean mayRenewWhenDeposed = true; // unless the version is known
  private boolean isStale;
  private int awaitedSinceTick;
  private long probedAt;
  private long probeEndedAt;
  private int overtakes; // since awaitedSince
  private boolean isBehind;
  private long behindSince;

  Freshness(TickClock clock) {
    this.clock = clock;
    this.createdAt = clock.nanoTime() - 1;
    this.currentAt = new AtomicLong(createdAt);
    this.settledAt = createdAt;
    this.currentAtLastTick = createdAt;
    this.awaitedSince = createdAt;
    this.probedAt = createdAt;
    this.probeEndedAt = createdAt;
  }

  /** Records a call for keys that a quorum has confirmed. */
  public void callSucceeded(long start, long end) {
    currentAt.accumulateAndGet(start, Freshness::later);
    if (end - start < took) { // a call that takes longer may just be large
      took = end - start;
    }
  }

  private static long later(long one, long other) {
    return one - other > 0 ? one : other;
  }

  void probeStarted() {
    probedAt = clock.nanoTime();
    if (!isAwaited()) {
      awaitedSince = probedAt;
      awaitedSinceTick = clock.now();
      overtakes = 0;
    }
  }

  void probeCompleted(ProbeResult result) {
    probeEndedAt = clock.nanoTime();
    isRefusing = result == ProbeResult.REFUSED;
    if (result == ProbeResult.ANSWERED) {
      took = probeEndedAt - probedAt;
      currentAt.accumulateAndGet(probedAt, Freshness::later);
    }
  }

  /** Returns when the latest probe began. */
  public long probedAt() {
    return probedAt;
  }

  /** Returns whether the last probe that ended has failed at once. */
  public boolean isRefusing() {
    return isRefusing;
  }

  /** Returns when the latest probe ended. */
  public long probeEndedAt() {
    return probeEndedAt;
  }

  /**
   * Returns the latest time at which the member is known to have been current, as it was known a
   * moment ago. A confirmation may overtake the events that it covers, and those may never arrive.
   */
  public OptionalLong settledAt() {
    long known = settledAt;
    return known == createdAt ? OptionalLong.empty() : OptionalLong.of(known);
  }

  /** Returns whether the member is not behind, and its latest confirmation has settled. */
  public boolean isAtRest() {
    return !isBehind && settledAt == currentAt.get();
  }

  /** Returns the latest time at which the member is known to have been current. */
  public long currentAt() {
    return currentAt.get();
  }

  /** Returns whether the member has all that was committed before this time. */
  public boolean isCurrentAt(long time) {
    return currentAt.get() - time >= 0;
  }

  /** Returns whether a probe was sent, and neither it nor anything later was answered. */
  public boolean isAwaited() {
    return !isCurrentAt(awaitedSince);
  }

  /** Returns for how many ticks a confirmation has been awaited; -1 if none is. */
  public int awaitedTicks() {
    return isAwaited() ? clock.now() - awaitedSinceTick : -1;
  }

  /** Returns how long a confirmation takes at present. */
  public Duration took() {
    return Duration.ofNanos(took);
  }

  /**
   * Records that another member has answered, while this one is awaited.
   *
   * @param isLate whether this one has had its usual time
   * @return whether the member has just fallen behind
   */
  public boolean overtaken(boolean isLate) {
    overtakes++;
    if (isBehind || !isLate || overtakes < OVERTAKES) {
      return false;
    }
    isBehind = true;
    behindSince = clock.nanoTime();
    took = UNKNOWN;
    return true;
  }

  /** Returns whether others have overtaken the member, and it has not answered in time since. */
  public boolean isBehind() {
    return isBehind;
  }

  /** Returns when the member last fell behind. */
  public long behindSince() {
    return behindSince;
  }

  /** Records that the member has answered in time, or before the others. */
  public void caughtUp() {
    isBehind = false;
  }

  /**
   * Counts a tick, and decides whether the member is stale.
   *
   * @param heartbeatTicks for how long streams have needed its heartbeat; -1 if none does
   */
  public void tick(int heartbeatTicks) {
    settledAt = currentAtLastTick;
    currentAtLastTick = currentAt.get();
    boolean isOverdue =
        Math.min(awaitedTicks(), heartbeatTicks) >= LivenessSettings.ticks(STALE_AFTER);
    boolean isStillSlow =
        isStale && heartbeatTicks >= 0 && (isAwaited() || took >= STALE_AFTER.toNanos());
    isStale = isOverdue || isStillSlow;
  }

  /** Returns whether the member has left a heartbeat unconfirmed for seconds. */
  public boolean isStale() {
    return isStale;
  }

  /** Records whether the version of the member may confirm renewals after it was deposed. */
  public void setMayRenewWhenDeposed(boolean may) {
    mayRenewWhenDeposed = may;
  }

  public boolean mayRenewWhenDeposed() {
    return mayRenewWhenDeposed;
  }

  /**
   * Returns from when a renewal of a lease counts that was sent at this time, and has just been
   * answered. A leader that waits for its disk may go on answering after it was deposed. Its
   * successor started the time of the lease anew, no earlier than when the probe began to wait.
   */
  public long renewalCountsFrom(long sentAt) {
    long limit = awaitedSince + ELECTION_TIMEOUT.toNanos();
    boolean isInDoubt = mayRenewWhenDeposed && isAwaited() && !isRefusing;
    return isInDoubt && sentAt - limit > 0 ? limit : sentAt;
  }
}
