package dev.rondo.etcd.balancer.internal;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.DurationText;
import java.time.Duration;

/**
 * Validates the TTL (time to live) of a lease, and converts it to the whole seconds that etcd
 * expects.
 */
public final class Ttls {
  /** The longest TTL that etcd accepts, which is 9,000,000,000 seconds. */
  public static final Duration MAX = Duration.ofHours(2_500_000);

  /** The shortest TTL. It is one second because etcd counts TTLs in whole seconds. */
  private static final Duration MIN = Duration.ofSeconds(1);

  private Ttls() {}

  /**
   * Throws an {@link IllegalArgumentException} if {@code ttl} is shorter than one second or longer
   * than {@link #MAX}.
   */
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
