package dev.rondo.etcd.balancer.internal.time;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Notices from late timers that this process has not run. Timers report on the scheduler's thread.
 */
public final class PauseDetector {
  private static final long MIN_PAUSE = Duration.ofSeconds(3).toNanos();

  /** Many timers are late after one pause, and a starved process pauses again and again. */
  private static final long MIN_INTERVAL = Duration.ofMinutes(1).toNanos();

  private volatile Consumer<Duration> listener = pause -> {};
  private OptionalLong reportedAt = OptionalLong.empty();

  PauseDetector() {}

  /** Sets who is notified of the least length of a pause. */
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
