package dev.rondo.etcd.balancer.latency;

import org.jspecify.annotations.Nullable;

/** One probe, and how long it takes. One thread writes at a time, and any thread may read. */
public final class TimedProbe {
  /** How a probe has ended. */
  public enum ProbeResult {
    /** The member has served it. */
    ANSWERED,
    /** It has failed before its timeout, which says nothing about the speed of the member. */
    REFUSED,
    /** It has waited in vain, until this client, a proxy or the member gave it up. */
    TIMED_OUT
  }

  static final TimedProbe NOT_SENT = new TimedProbe(0, ProbeResult.REFUSED);

  private volatile long start;
  private volatile long end;
  private volatile @Nullable ProbeResult result; // null while in flight

  TimedProbe(long now, @Nullable ProbeResult result) {
    this.result = result;
    this.start = now;
  }

  /** Starts the time again, because the probe has waited for a thread of this process so far. */
  public void sent(long now) {
    start = now;
  }

  public void ended(long now, ProbeResult how) {
    end = now;
    result = how;
  }

  public boolean isInFlight() {
    return result == null;
  }

  public boolean isAnswered() {
    return result == ProbeResult.ANSWERED;
  }

  boolean isRefused() {
    return result == ProbeResult.REFUSED;
  }

  /** Returns how long the probe took, or how long it has taken so far. */
  long nanos(long now) {
    return (isInFlight() ? now : end) - start;
  }
}
