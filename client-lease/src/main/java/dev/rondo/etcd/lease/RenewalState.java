package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.EtcdException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of what the client knows about a lease. All times are in nanoseconds on the
 * renewer's clock.
 *
 * @param grant the latest grant or renewal; null until a server has confirmed the lease
 * @param expiry when the lease expires
 * @param reason why the last renewal failed; null if it did not fail
 */
record RenewalState(
    LeaseState state, @Nullable LeaseGrant grant, long expiry, @Nullable EtcdException reason) {
  /**
   * The TTL that is assumed for an existing lease until a server reports the real TTL. The response
   * timeout starts at a third of the TTL, so the client waits only 1 s for each of the first
   * members that it tries.
   */
  private static final Duration ASSUMED_TTL = Duration.ofSeconds(3);

  /**
   * The upper limit of the response timeout while the TTL is unknown. It is longer than 7 s, after
   * which etcd itself times out a request.
   */
  private static final Duration MAX_FIRST_TIMEOUT = Duration.ofSeconds(8);

  /** Returns the state of a lease that no server has confirmed yet. */
  static RenewalState unconfirmed(long now) {
    return new RenewalState(LeaseState.ACTIVE, null, now + ASSUMED_TTL.toNanos(), null);
  }

  Duration ttl() {
    return grant == null ? ASSUMED_TTL : grant.ttl();
  }

  RenewalState as(LeaseState next) {
    return new RenewalState(next, grant, expiry, reason);
  }

  RenewalState because(EtcdException failure) {
    return new RenewalState(state, grant, expiry, failure);
  }

  /**
   * Returns a copy that is updated with a confirmed grant or renewal, whose request was sent at
   * {@code sentAt}.
   */
  RenewalState renewed(long sentAt, LeaseGrant renewal) {
    return new RenewalState(state, renewal, sentAt + renewal.ttl().toNanos(), null);
  }

  /**
   * Returns when the last confirmed grant or renewal was sent. If the lease has not been confirmed
   * yet, returns when the wait for the first response began.
   */
  long confirmedAt() {
    return expiry - ttl().toNanos();
  }

  /** Returns whether a server has confirmed that the lease exists. */
  boolean isConfirmed() {
    return grant != null;
  }

  boolean isOver() {
    return state == LeaseState.LOST || state == LeaseState.CLOSED;
  }

  Duration remaining(long now) {
    return state == LeaseState.LOST ? Duration.ZERO : Duration.ofNanos(Math.max(0, expiry - now));
  }

  /**
   * Computes the state from the clock. The stored {@link #state} may be outdated, because it is
   * updated by a timer that can fire late.
   */
  LeaseState stateAt(long now) {
    if (isOver()) {
      return state;
    }
    long left = remaining(now).toNanos();
    if (left == 0) {
      return LeaseState.EXPIRED_UNCONFIRMED;
    }
    return left > atRisk() ? LeaseState.ACTIVE : LeaseState.AT_RISK;
  }

  /** Returns the remaining time at which the lease becomes {@code AT_RISK}. */
  long atRisk() {
    return ttl().toNanos() / 3;
  }

  /**
   * Returns how long to wait for the response to a renewal before the stream counts as
   * unresponsive. The timeout is a third of the TTL at first. As the lease runs out, it shrinks to
   * half of the remaining time, so that several members can be tried before the lease expires.
   *
   * <p>While the TTL is unknown, the timeout grows to match the time already spent waiting.
   * Otherwise, if the server or this process is merely slow, all renewals would be resent every
   * second.
   */
  Duration responseTimeout(long now) {
    long third = ttl().toNanos() / 3;
    if (!isConfirmed()) {
      long waited = now - confirmedAt();
      return Duration.ofNanos(Math.max(third, Math.min(waited, MAX_FIRST_TIMEOUT.toNanos())));
    }
    long half = remaining(now).toNanos() / 2;
    return Duration.ofNanos(half == 0 ? third : Math.min(third, Math.max(third / 4, half)));
  }
}
