package dev.rondo.etcd.balancer.health;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How long a member takes at present for a request that needs no work: the time of its latest
 * probe, or of a quicker response since. Any thread may record a time, and a lost update is
 * harmless.
 */
public final class ResponseTime {
  /** An older probe says nothing about the present. */
  private static final Duration MAX_AGE = Duration.ofSeconds(3);

  /** A member that takes longer has a queue, or is on another continent. */
  private static final Duration PROMPT = Duration.ofMillis(200);

  private final TickClock clock;
  private volatile long nanos;
  private volatile long probedAt;
  private volatile @Nullable Long slowAt; // when a probe was last answered, but not promptly

  ResponseTime(TickClock clock) {
    this.clock = clock;
    this.probedAt = clock.nanoTime();
  }

  /** Records a probe that the member has answered without its peers. */
  public void probeAnswered(Duration took) {
    nanos = took.toNanos();
    probedAt = clock.nanoTime();
    if (took.compareTo(PROMPT) >= 0) {
      slowAt = probedAt;
    }
  }

  /** Records any other response. If that took longer, it may have been more work. */
  public void responded(long tookNanos) {
    if (tookNanos < nanos) {
      nanos = tookNanos;
    }
  }

  /** Returns whether a probe was answered after this time, and the member is prompt. */
  public boolean isPromptSince(long nanoTime) {
    return probedAt - nanoTime >= 0 && nanos < PROMPT.toNanos();
  }

  /** Returns whether a probe was answered after this time, but not promptly. */
  public boolean wasSlowSince(long nanoTime) {
    Long last = slowAt;
    return last != null && last - nanoTime >= 0;
  }

  /** Returns the time; 0 if it is not known. */
  public long nanos() {
    return clock.nanoTime() - probedAt < MAX_AGE.toNanos() ? nanos : 0;
  }
}
