package dev.rondo.etcd.balancer.health;

import org.jspecify.annotations.Nullable;

/**
 * The duration and the result of one probe. Only one thread writes at a time, and any thread may
 * read.
 */
public final class TimedProbe {
  /** The outcome of a probe. */
  public enum ProbeResult {
    /** The member has answered the probe. */
    ANSWERED,
    /**
     * The probe was rejected, or failed in another way before its timeout. This says nothing about
     * the member's speed.
     */
    REFUSED,
    /**
     * The probe was unanswered until a timeout expired in this client, in a proxy or in the member.
     */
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

  /**
   * Restarts the measurement when the probe is actually sent. Until then the probe was waiting for
   * a thread in this process, which must not count against the member.
   */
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
