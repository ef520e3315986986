package dev.rondo.etcd.balancer.internal.time;

import java.time.Duration;

/** Compares durations, as {@link Math} does numbers. */
public final class Durations {
  private Durations() {}

  /** Returns the shorter one. */
  public static Duration min(Duration a, Duration b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  /** Returns the longer one. */
  public static Duration max(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  /** Returns {@code time} within these limits. If they conflict, {@code most} wins. */
  public static Duration clamp(Duration time, Duration least, Duration most) {
    return min(max(time, least), most);
  }
}
