package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.limits.Uploads;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The liveness of one connection: decides when to probe the endpoint, and when it is unresponsive.
 *
 * <p>Time is counted in ticks in which this process was running, so an overloaded client machine
 * does not make endpoints look unresponsive.
 *
 * <p>etcd's response to a probe waits for its disk. So a member is <em>silent</em> only while it
 * does not respond to health checks either.
 */
public final class LivenessState {
  /** The action that a tick requires. */
  public enum LivenessAction {
    /** Do nothing. */
    NONE,
    /** Probe the endpoint, which was quiet for too long. */
    PROBE,
    /** Probe the other endpoints for comparison, because this one did not respond immediately. */
    PROBE_OTHERS,
    /** Disconnect the endpoint, which did not respond to the probe. */
    DISCONNECT
  }

  /** How long a healthy member takes at most to respond to a probe, unless it is distant. */
  private static final Duration SUSPICION = Duration.ofMillis(100);

  /** A longer round trip is no distance, but a stall during the first probe. */
  private static final Duration MAX_ROUND_TRIP = Duration.ofSeconds(1);

  /** While a probe waits behind uploads, the others are asked this often for a new leader. */
  private static final int LEADER_CHECK_TICKS = LivenessSettings.ticks(Duration.ofMillis(200));

  /** If a leader continues after a pause, its followers may be the first to answer, by so much. */
  private static final Duration HEAD_START = Duration.ofMillis(250);

  private static final int NEVER = Integer.MAX_VALUE;

  private final LivenessSettings limits;
  private @Nullable Duration roundTrip; // the shortest so far; null before the first one
  private Duration sharedDelay = Duration.ZERO;
  private int quietTicks; // ticks with calls in flight and no data
  private int ticksSinceProbe = -1; // -1 while no probe is in flight
  private int silentFrom; // in ticks since the probe; each health check that succeeds puts it off
  private boolean isHealthChecked; // since silentFrom
  private boolean isNotServing; // by its latest answer to one
  private boolean isOnlyCompared; // it was probed for the sake of another member
  private boolean areOthersResponsive; // since the probe, and under the same conditions
  private int othersRespondedAt = -1; // in ticks since the probe; -1 until one has
  private int bypassedFrom = NEVER; // in ticks since the probe
  private int stalledTicks; // since the probe; the event loop did not keep up in them
  private int stalledTicksInARow;
  private boolean isLineCrowded;
  private int allowance; // for the uploads ahead of the probe

  public LivenessState(LivenessSettings limits) {
    this.limits = limits;
  }

  /**
   * Records how long the member took to respond to a probe. A distant member gets more time. The
   * shortest round trip counts, because others include delays that have nothing to do with the
   * distance.
   */
  public void observeRoundTrip(Duration observed) {
    if (roundTrip == null || observed.compareTo(roundTrip) < 0) {
      roundTrip = Durations.min(observed, MAX_ROUND_TRIP);
    }
  }

  /** Sets how long even the quickest member takes at present. No round trip counts as shorter. */
  public void setSharedDelay(Duration delay) {
    sharedDelay = delay;
  }

  /** Returns the ticks within which the member responds to a probe if it is healthy. */
  int promptTicks() {
    return within(SUSPICION, 3);
  }

  /** Returns a limit in ticks, which is extended to a number of round trips. */
  public int within(Duration limit, int roundTrips) {
    Duration one = roundTrip == null ? sharedDelay : Durations.max(roundTrip, sharedDelay);
    long trips = one.toNanos() * roundTrips; // multipliedBy is too slow for each tick
    int roundedUp = LivenessSettings.ticks(LivenessSettings.TICK.plusNanos(trips - 1));
    return Math.max(LivenessSettings.ticks(limit), roundedUp);
  }

  /**
   * Counts a tick.
   *
   * @param isDataReceived whether data has arrived since the last tick
   * @param hasCalls whether a response is due
   * @param isDataReceivedElsewhere whether data has arrived from another endpoint since the last
   *     tick, which proves that this machine and its network work
   * @param isComparable whether this endpoint could have responded as fast as others
   * @param uploadTicks the {@linkplain Uploads#allowance allowance} of a request that starts now
   */
  public LivenessAction tick(
      boolean isDataReceived,
      boolean hasCalls,
      boolean isDataReceivedElsewhere,
      boolean isComparable,
      int uploadTicks) {
    if (isDataReceived) {
      quietTicks = 0;
      ticksSinceProbe = -1;
      return LivenessAction.NONE;
    }
    if (isProbing()) { // continues even if the waiting calls were moved to another endpoint
      ticksSinceProbe++;
      boolean wasOnlyCompared = isOnlyCompared;
      isOnlyCompared &= !hasCalls;
      if (isOnlyCompared) { // nothing waits for it, so a disconnect is not urgent
        silentFrom = ticksSinceProbe;
      }
      areOthersResponsive |= isDataReceivedElsewhere && isComparable;
      if (isDataReceivedElsewhere && othersRespondedAt < 0) {
        othersRespondedAt = ticksSinceProbe;
      }
      if (ticksSinceProbe == 1) { // the probe has been sent by now
        allowance = uploadTicks;
      }
      int limit = limits.loneProbeTimeoutTicks();
      if (areOthersResponsive && !isLineCrowded) {
        limit = Math.min(limit, aloneFrom() + within(limits.probeTimeout(), 2) + stalledTicks);
      }
      if (ticksSinceProbe >= limit + allowance || (isNotServing && areOthersResponsive)) {
        return LivenessAction.DISCONNECT;
      }
      boolean isComparisonDue =
          ticksSinceProbe == 1
              || ((allowance > 0 || isLineCrowded) && ticksSinceProbe % LEADER_CHECK_TICKS == 1);
      return isComparisonDue && !wasOnlyCompared
          ? LivenessAction.PROBE_OTHERS
          : LivenessAction.NONE;
    }
    quietTicks = hasCalls ? quietTicks + 1 : 0;
    return quietTicks < within(limits.quietThreshold(), 2)
        ? LivenessAction.NONE
        : LivenessAction.PROBE;
  }

  /**
   * Returns whether the member has not responded to a probe in the usual time, while another one
   * has.
   */
  public boolean isSuspect() {
    return areOthersResponsive && ticksSinceProbe >= promptTicks() + allowance;
  }

  /**
   * Returns whether there is somewhere else to go: another connection has responded, and this one
   * has not done so in its time after that.
   *
   * <p>Another event loop is somewhere else too, if that of this connection no longer runs.
   */
  public boolean isOvertaken() {
    return isProbing()
        && (hasEventLoopStopped()
            || (othersRespondedAt >= 0
                && ticksSinceProbe >= aloneFrom() + limits.probeTimeoutTicks()));
  }

  /**
   * As {@link #isOvertaken}, for a write: the cluster is also known to commit without this
   * connection.
   */
  public boolean isBypassed() {
    return isOvertaken() && (ticksSinceProbe >= bypassedFrom || hasEventLoopStopped());
  }

  private boolean hasEventLoopStopped() {
    return stalledTicksInARow >= limits.loneProbeTimeoutTicks();
  }

  /** Returns whether another member has responded since the probe, but none has shown a quorum. */
  public boolean awaitsQuorumElsewhere() {
    return ticksSinceProbe >= promptTicks() + allowance
        && othersRespondedAt >= 0
        && bypassedFrom == NEVER;
  }

  /** Records that another connection has shown a quorum since the probe. */
  public void quorumShownElsewhere() {
    bypassedFrom = ticksSinceProbe + LivenessSettings.ticks(HEAD_START);
  }

  /** Records that another term has a leader. */
  public void leaderElected() {
    bypassedFrom = 0;
  }

  /** Returns the ticks since the probe; -1 if none is in flight. */
  public int ticksSinceProbe() {
    return ticksSinceProbe;
  }

  /**
   * Returns since when only this member is silent, in ticks since the probe. If a stall of all
   * members ends, one of them is first, and the others need their time after that.
   */
  private int aloneFrom() {
    return Math.max(silentFrom, othersRespondedAt - LivenessSettings.ticks(SUSPICION));
  }

  /** Returns whether the member has been silent for this long. */
  public boolean isSilentFor(Duration time) {
    return ticksSinceProbe - silentFrom >= LivenessSettings.ticks(time);
  }

  /**
   * Returns whether the caller should send a health check now, because a quarter of the time that
   * the member may be silent has passed.
   */
  public boolean tryStartHealthCheck() {
    boolean isDue =
        !isHealthChecked
            && ticksSinceProbe - aloneFrom() >= Math.max(1, limits.probeTimeoutTicks() / 4)
            && (othersRespondedAt >= 0 || ticksSinceProbe >= limits.loneProbeTimeoutTicks() / 4);
    isHealthChecked |= isDue;
    return isDue;
  }

  /**
   * Records the answer to a health check. It counts for the timeout of a probe.
   *
   * @param isServing false if the member sends clients away, as it may while it defragments. It is
   *     then disconnected, but keeps the writes that it has
   */
  public void healthAnswered(boolean isServing) {
    isNotServing = !isServing;
    silentFrom = ticksSinceProbe + limits.probeTimeoutTicks();
    isHealthChecked = false;
  }

  /**
   * Sets whether the client's own requests may fill the line, whose queue then delays or drops
   * packets. That puts off only the disconnect, up to the limit for a lone endpoint.
   */
  public void setLineCrowded(boolean isCrowded) {
    isLineCrowded = isCrowded;
  }

  /** Gives the probe no more time for the uploads ahead of it. */
  public void endAllowance() {
    allowance = 0;
  }

  /** Records that a probe was sent. */
  public void probeStarted() {
    if (!isProbing()) {
      ticksSinceProbe = 0;
      silentFrom = 0;
      isHealthChecked = false;
      isOnlyCompared = false;
      areOthersResponsive = false;
      othersRespondedAt = -1;
      stalledTicks = 0;
      bypassedFrom = NEVER;
      isNotServing = false;
      stalledTicksInARow = 0;
      allowance = 0;
    }
  }

  /**
   * Records a probe for the sake of another member. A late response asks for no further comparison,
   * or the probes of slow members would keep causing each other.
   */
  public void comparisonStarted() {
    if (!isProbing()) {
      probeStarted();
      isOnlyCompared = true;
    }
  }

  /**
   * Records whether the event loop of the connection has kept up in a tick. If not, that puts off
   * the disconnect, up to the limit for a lone endpoint. The suspicion comes as usual, because the
   * application may have given the other connections other event loops.
   */
  public void observeEventLoop(boolean isStalled) {
    stalledTicks += isStalled ? 1 : 0;
    stalledTicksInARow = isStalled ? stalledTicksInARow + 1 : 0;
  }

  /** Returns whether a probe waits, and the event loop would not have noticed a response. */
  public boolean isEventLoopStalled() {
    return isProbing() && stalledTicksInARow > 0;
  }

  /** Returns for how long a probe has been in flight at least: its first tick may count at once. */
  public long probeWaitNanos() {
    return Math.max(0, ticksSinceProbe - 1) * LivenessSettings.TICK.toNanos();
  }

  /** Returns whether a probe is in flight. */
  public boolean isProbing() {
    return ticksSinceProbe >= 0;
  }

  long roundTrip() {
    return Math.max(roundTrip == null ? 0 : roundTrip.toNanos(), sharedDelay.toNanos());
  }
}
