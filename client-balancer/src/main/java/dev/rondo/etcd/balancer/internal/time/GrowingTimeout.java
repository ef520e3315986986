package dev.rondo.etcd.balancer.internal.time;

import java.time.Duration;

/**
 * A timeout that doubles each time that it expires, up to a limit. With a fixed one, a server that
 * is only slow would never get to respond. Used for one request at a time.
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

  /** Records the end of a request. After one that ended in time, the timeout is the initial one. */
  public void requestEnded(boolean hasExpired) {
    Duration twice = current.multipliedBy(2);
    current = hasExpired ? Durations.min(twice, max) : initial;
  }
}
