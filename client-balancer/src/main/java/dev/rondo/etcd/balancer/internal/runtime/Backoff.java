package dev.rondo.etcd.balancer.internal.runtime;

import java.time.Duration;

/**
 * An exponential backoff with jitter. Each delay is twice the previous one, up to a maximum, and is
 * then shortened by a random amount so that clients do not all retry at the same time. Not
 * thread-safe.
 */
public final class Backoff {
  private final Scheduler scheduler;
  private final Duration initial;
  private final Duration max;
  private final double jitter;
  private Duration next;

  /** Creates a backoff that grows from 20 ms to 1 s, with up to 25% jitter. */
  public Backoff(Scheduler scheduler) {
    this(scheduler, Duration.ofSeconds(1));
  }

  /** Creates a backoff that grows from 20 ms to {@code max}, with up to 25% jitter. */
  public Backoff(Scheduler scheduler, Duration max) {
    this(scheduler, Duration.ofMillis(20), max, 0.25);
  }

  /**
   * Creates a backoff.
   *
   * @param jitter the largest fraction by which a delay is shortened, from 0 to 1
   */
  public Backoff(Scheduler scheduler, Duration initial, Duration max, double jitter) {
    this.scheduler = scheduler;
    this.initial = initial;
    this.max = max;
    this.jitter = jitter;
    this.next = initial;
  }

  /** Returns the next delay. */
  public Duration next() {
    Duration wait = next;
    next = Durations.min(wait.multipliedBy(2), max);
    return shortened(wait);
  }

  /** Returns the maximum delay, with jitter. This does not change what {@link #next} returns. */
  public Duration longest() {
    return shortened(max);
  }

  private Duration shortened(Duration wait) {
    return wait.minusNanos((long) (wait.toNanos() * scheduler.random().nextDouble() * jitter));
  }

  /** Starts again with the shortest delay. */
  public void reset() {
    next = initial;
  }
}
