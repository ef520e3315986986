package dev.rondo.etcd.lease;

import java.time.Duration;

/**
 * Decides whether unanswered renewals may be repeated on one stream. All times are in nanoseconds.
 *
 * <p>{@code etcd grpc-proxy} answers all waiting renewals of a lease in one burst, so a repetition
 * costs nothing there, and short leases need it. etcd answers renewals one at a time. If a member
 * is too slow to keep up, each repetition delays all later renewals on the stream, until leases
 * expire. The client therefore pauses the repetitions when a server falls behind, unless that
 * server has recently answered in a burst.
 *
 * <p>A proxy behind a congested network can look like a slow member. So the client still sends an
 * occasional trial repetition during the pause, and ends the pause at the first burst.
 */
final class RepetitionPause {
  /** A pause ends after this time even without a burst, because the member may have recovered. */
  private static final long PAUSE = Duration.ofSeconds(30).toNanos();

  /**
   * For this long after a burst, the server is assumed to be a proxy, and no pause starts. A proxy
   * sends two bursts in this time even for the longest lease whose renewals are repeated.
   */
  private static final long RECENT_BURST = Duration.ofSeconds(3).toNanos();

  /** The shortest interval between two trial repetitions, for all leases of the stream together. */
  private static final long TRIAL_INTERVAL = Duration.ofSeconds(2).toNanos();

  private long pausedUntil;
  private long nextTrial;
  private long mayBeProxyUntil;

  RepetitionPause(long now) {
    this.pausedUntil = now;
    this.nextTrial = now;
    this.mayBeProxyUntil = now;
  }

  /** Updates the pause after a response to one of the given renewals has arrived. */
  void answered(UnansweredRenewals renewals, long now) {
    if (renewals.isInBurst()) {
      mayBeProxyUntil = now + RECENT_BURST;
      pausedUntil = now;
    } else if (renewals.isFallingBehind() && now - mayBeProxyUntil >= 0) {
      pausedUntil = now + PAUSE;
      nextTrial = now + TRIAL_INTERVAL; // the queue should drain before the first trial
    }
  }

  /** Returns whether a repetition may be sent now. If so, the caller must send it. */
  boolean tryRepeat(long now) {
    if (now - pausedUntil < 0 && now - nextTrial < 0) {
      return false;
    }
    nextTrial = now + TRIAL_INTERVAL;
    return true;
  }
}
