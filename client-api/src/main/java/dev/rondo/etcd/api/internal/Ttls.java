package dev.rondo.etcd.api.internal;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.units.DurationText;
import java.time.Duration;

/** The times to live that etcd accepts for a lease. */
public final class Ttls {
  /** The limit of etcd, 9e9 seconds. */
  public static final Duration MAX = Duration.ofHours(2_500_000);

  private static final Duration MIN = Duration.ofSeconds(1);

  private Ttls() {}

  /** Throws if {@code ttl} is outside of the limits. */
  public static void check(Duration ttl) {
    if (requireNonNull(ttl, "ttl").compareTo(MIN) < 0) {
      throw new IllegalArgumentException(
          "ttl must be at least " + DurationText.of(MIN) + ", but was " + DurationText.of(ttl));
    }
    if (ttl.compareTo(MAX) > 0) {
      throw new IllegalArgumentException(
          "ttl must be at most " + DurationText.of(MAX) + ", but was " + DurationText.of(ttl));
    }
  }

  /** Checks {@code ttl}, and rounds it up to whole seconds. */
  public static long seconds(Duration ttl) {
    check(ttl);
    return ttl.plusNanos(999_999_999).toSeconds();
  }
}
