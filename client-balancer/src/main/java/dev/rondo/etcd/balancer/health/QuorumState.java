package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;

/**
 * Whether the member of one connection may have lost its quorum while writes wait there, and the
 * probes that decide that. Used in gRPC's synchronization context, except for {@link #confirm}.
 */
public final class QuorumState {
  private final TickClock clock;
  private volatile int confirmedAt = -1;
  private int probeStart; // the tick in which the latest probe began
  private int successfulProbeStart = -1;
  private boolean isProbeInFlight;
  private int refusedAt = -1;
  private int doubtedAt = -1; // -1 while there is no doubt

  QuorumState(TickClock clock) {
    this.clock = clock;
  }

  /** Returns whether the caller may send a quorum probe, which is so unless one is in flight. */
  boolean tryStartProbe() {
    if (isProbeInFlight) {
      return false;
    }
    isProbeInFlight = true;
    probeStart = clock.now();
    return true;
  }

  public boolean isProbeInFlight() {
    return isProbeInFlight;
  }

  /** Records the end of a probe. A refusal ends a doubt too: the member will refuse writes. */
  void probeCompleted(ProbeResult result) {
    isProbeInFlight = false;
    if (result != ProbeResult.TIMED_OUT) {
      doubtedAt = -1;
    }
    if (result == ProbeResult.REFUSED) {
      refusedAt = clock.now();
    }
    if (result == ProbeResult.ANSWERED) {
      successfulProbeStart = probeStart;
      confirm();
    }
  }

  /** Records a call that needed a quorum. Called for each, so it avoids volatile writes. */
  public void confirm() {
    int now = clock.now();
    if (confirmedAt != now) {
      confirmedAt = now;
    }
  }

  /** Records that a write is overdue, so that the member may have lost its quorum unawares. */
  public void doubt() {
    if (!isInDoubt()) {
      doubtedAt = clock.now();
    }
  }

  /** Returns whether the member has neither confirmed nor denied a quorum since {@link #doubt}. */
  public boolean isInDoubt() {
    return doubtedAt > confirmedAt;
  }

  /** Returns whether the doubt has outlasted the ticks in which a probe is usually answered. */
  boolean isUnconfirmed(int probeTicks) {
    return isInDoubt() && clock.now() - doubtedAt >= probeTicks;
  }

  /** Returns whether the member has confirmed or denied a quorum after this tick. */
  public boolean isSettledSince(int tick) {
    return Math.max(confirmedAt, refusedAt) > tick;
  }

  /** Returns the tick in which a call or a probe last confirmed a quorum; -1 for none. */
  public int confirmedAt() {
    return confirmedAt;
  }

  /** Returns the tick in which the latest successful probe began; -1 for none. */
  public int successfulProbeStart() {
    return successfulProbeStart;
  }
}
