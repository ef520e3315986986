package dev.rondo.etcd.balancer.health;

import java.time.Duration;

/**
 * How long a member takes at present for a request that needs no work: the time of its latest
 * probe, or of a quicker response since. Any thread may record a time, and a lost update is
 * harmless.
 */
public final class ResponseTime {
  /** An older probe says nothing about the present. */
  private static final Duration MAX_AGE = Duration.ofSeconds(3);

  private final TickClock clock;
  private volatile long nanos;
  private volatile long probedAt;

  ResponseTime(TickClock clock) {
    this.clock = clock;
  }

  /** Records a probe that the member has answered without its peers. */
  public void probeAnswered(Duration took) {
    nanos = took.toNanos();
    probedAt = clock.nanoTime();
  }

  /** Records any other response. If that took longer, it may have been more work. */
  public void responded(long tookNanos) {
    if (tookNanos < nanos) {
      nanos = tookNanos;
    }
  }

  /** Returns the time; 0 if it is not known. */
  public long nanos() {
    return clock.nanoTime() - probedAt < MAX_AGE.toNanos() ? nanos : 0;
  }
}
