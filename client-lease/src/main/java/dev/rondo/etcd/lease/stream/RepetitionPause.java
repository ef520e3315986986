package dev.rondo.etcd.lease.stream;

import java.time.Duration;

/**
 * Decides whether unanswered renewals may be repeated on one stream. All times are in nanoseconds.
 *
 * <p>{@code etcd grpc-proxy} answers all waiting renewals of a lease in one burst, so a repetition
 * costs nothing there, and short leases need it. etcd answers renewals one at a time. If a member
 * is too slow to keep up, each repetition delays all later renewals on the stream, until leases
 * expire. The client therefore pauses the repetitions when a server falls behind, unless that
 * server has recently answered in a burst.
 */
final class RepetitionPause {
  /**
   * The pause has to end, because a proxy behind a stalling network can look like a slow member.
   */
  private static final long PAUSE = Duration.ofSeconds(30).toNanos();

  /** This covers two bursts of a proxy for the longest lease whose renewals are repeated. */
  private static final long RECENT_BURST = Duration.ofSeconds(3).toNanos();

  private long pausedUntil;
  private long mayBeProxyUntil;

  RepetitionPause(long now) {
    this.pausedUntil = now;
    this.mayBeProxyUntil = now;
  }

  /** Records that one of these renewals has just been answered. */
  void answered(UnansweredRenewals renewals, long now) {
    if (renewals.isInBurst()) {
      mayBeProxyUntil = now + RECENT_BURST;
    } else if (renewals.isFallingBehind() && now - mayBeProxyUntil >= 0) {
      pausedUntil = now + PAUSE;
    }
  }

  boolean isActive(long now) {
    return now - pausedUntil < 0;
  }
}
