package dev.rondo.etcd.balancer.internal.runtime;

import java.time.Duration;

/** Provides {@code min}, {@code max} and {@code clamp} for durations. */
public final class Durations {
  private Durations() {}

  /** Returns the shorter of the two durations. */
  public static Duration min(Duration a, Duration b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  /** Returns the longer of the two durations. */
  public static Duration max(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  /**
   * Returns {@code time}, limited to the range from {@code least} to {@code most}. If {@code least}
   * is greater than {@code most}, returns {@code most}.
   */
  public static Duration clamp(Duration time, Duration least, Duration most) {
    return min(max(time, least), most);
  }
}
