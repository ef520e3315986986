package dev.rondo.etcd.balancer.internal.runtime;

import java.time.Duration;

/**
 * A timeout that doubles each time it expires, up to a maximum. With a fixed timeout, a server that
 * is merely slower than the timeout would never get a chance to respond. Use an instance for only
 * one request at a time.
 */
public final class GrowingTimeout {
  private final Duration initial;
  private final Duration max;
  private volatile Duration current;

  public GrowingTimeout(Duration initial, Duration max) {
    this.initial = initial;
    this.max = max;
    this.current = initial;
  }

  /** Returns the timeout of the next request. */
  public Duration current() {
    return current;
  }

  /**
   * Records that a request has finished. The timeout doubles if the request has timed out, and
   * otherwise returns to its initial value.
   */
  public void requestEnded(boolean hasExpired) {
    Duration twice = current.multipliedBy(2);
    current = hasExpired ? Durations.min(twice, max) : initial;
  }
}
