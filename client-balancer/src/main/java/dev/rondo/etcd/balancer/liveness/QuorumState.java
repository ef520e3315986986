package dev.rondo.etcd.balancer.liveness;

/**
 * When the member of one connection has last shown that it has a quorum. Used in gRPC's
 * synchronization context, except for {@link #confirm}.
 */
public final class QuorumState {
  private final TickClock clock;
  private volatile int confirmedAt = -1;
  private int probedSince = -1; // the tick of the first probe after confirmedAt
  private int probeStart; // the tick in which the latest probe began
  private int successfulProbeStart = -1;
  private boolean isProbeInFlight;

  public QuorumState(TickClock clock) {
    this.clock = clock;
  }

  /** Returns whether the caller may send a quorum probe, which is so unless one is in flight. */
  public boolean tryStartProbe() {
    boolean may = !isProbeInFlight;
    isProbeInFlight = true;
    if (may) {
      probeStart = clock.now();
    }
    if (probedSince <= confirmedAt) {
      probedSince = clock.now();
    }
    return may;
  }

  public void probeCompleted(boolean hasQuorum) {
    isProbeInFlight = false;
    if (hasQuorum) {
      successfulProbeStart = probeStart;
      confirm();
    }
  }

  public void confirm() {
    confirmedAt = clock.now();
  }

  /** Returns the tick in which a read or a probe last confirmed a quorum; -1 for none. */
  public int confirmedAt() {
    return confirmedAt;
  }

  /** Returns the tick in which the latest successful probe began; -1 for none. */
  public int successfulProbeStart() {
    return successfulProbeStart;
  }

  /** Returns the tick of the first probe since a quorum was last confirmed; -1 for none. */
  public int missingSince() {
    return probedSince > confirmedAt ? probedSince : -1;
  }
}
