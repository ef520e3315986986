package dev.rondo.etcd.balancer.internal.runtime;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Detects process pauses, such as a long garbage collection, from timers that fire much too late.
 * The scheduler reports one-time timers to this class, on its timer thread.
 */
public final class PauseDetector {
  /** How late a timer must be for the delay to be reported as a process pause. */
  private static final long MIN_PAUSE = Duration.ofSeconds(3).toNanos();

  /**
   * The minimum time between two reports. One pause makes many timers late, and a process that is
   * starved of CPU pauses again and again.
   */
  private static final long MIN_INTERVAL = Duration.ofMinutes(1).toNanos();

  private volatile Consumer<Duration> listener = pause -> {};
  private OptionalLong reportedAt = OptionalLong.empty();

  PauseDetector() {}

  /**
   * Sets the listener for pauses. The listener receives how late the timer was, which is a lower
   * bound for the length of the pause.
   */
  public void setListener(Consumer<Duration> given) {
    listener = given;
  }

  void timerFired(long now, long lateBy) {
    if (lateBy >= MIN_PAUSE
        && (reportedAt.isEmpty() || now - reportedAt.getAsLong() >= MIN_INTERVAL)) {
      reportedAt = OptionalLong.of(now);
      listener.accept(Duration.ofNanos(lateBy));
    }
  }
}
