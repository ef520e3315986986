package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.EtcdException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What is known about a lease. Times are those of the renewer's clock.
 *
 * @param grant the latest grant or renewal; null until a server has confirmed the lease
 * @param expiry when it expires
 * @param reason why the last renewal failed
 */
record RenewalState(
    LeaseState state, @Nullable LeaseGrant grant, long expiry, @Nullable EtcdException reason) {
  /**
   * The time to live of an existing lease until a server tells it. So the first members are waited
   * for no longer than a second.
   */
  private static final Duration ASSUMED_TTL = Duration.ofSeconds(3);

  /** Longer than the 7 s after which etcd gives up a request itself. */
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

  /** Returns this state after a grant or renewal that was sent at {@code sentAt}. */
  RenewalState renewed(long sentAt, LeaseGrant renewal) {
    return new RenewalState(state, renewal, sentAt + renewal.ttl().toNanos(), null);
  }

  /**
   * Returns when the last confirmed renewal was sent, or the lease was granted. Before either,
   * returns when the wait for the first response began.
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

  /** Returns the state by the clock. {@link #state} follows it with a timer, which may be late. */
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

  /** Returns the remaining time at which the lease is at risk. */
  long atRisk() {
    return ttl().toNanos() / 3;
  }

  /**
   * Returns how long a response may take before the stream counts as unresponsive: a third of the
   * time to live at first, then half of the remaining time, so that several members are tried
   * before the lease expires.
   *
   * <p>While the time to live is unknown, the timeout is as long as the wait so far, so that a
   * server or a process that is only slow does not get all renewals again each second.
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
