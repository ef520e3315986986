package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.text.UnitText;
import java.time.Duration;

/**
 * The timeouts between members.
 *
 * @param electionTimeout the shortest time without a message from the leader after which a follower
 *     starts an election; typically it waits 1.5 times as long, and up to 2.5 times under load
 * @param heartbeat the interval at which an idle leader contacts its followers; at most half of
 *     {@code electionTimeout}
 */
public record Timings(Duration electionTimeout, Duration heartbeat) {
  private static final long LEAST_MILLIS = 10;

  /** For busy machines, such as CI runners: 1 s and 100 ms. These are the defaults, as in etcd. */
  public static final Timings CI = new Timings(Duration.ofSeconds(1), Duration.ofMillis(100));

  /**
   * For idle machines: 200 ms and 40 ms. If the JVM pauses for that long, the leader may lose its
   * leadership.
   */
  public static final Timings FAST = new Timings(Duration.ofMillis(200), Duration.ofMillis(40));

  /**
   * Checks that {@code heartbeat} is at least 10 ms and at most half of {@code electionTimeout}, so
   * that one late heartbeat does not cause an election.
   */
  public Timings {
    if (heartbeat.toMillis() < LEAST_MILLIS) {
      throw new IllegalArgumentException(
          "heartbeat must be at least "
              + LEAST_MILLIS
              + " ms, but was "
              + UnitText.duration(heartbeat));
    }
    if (heartbeat.multipliedBy(2).compareTo(electionTimeout) > 0) {
      throw new IllegalArgumentException(
          "heartbeat must be at most half of electionTimeout (%s), but was %s"
              .formatted(UnitText.duration(electionTimeout), UnitText.duration(heartbeat)));
    }
  }

  @Override
  public String toString() {
    return "Timings[electionTimeout=%s, heartbeat=%s]"
        .formatted(UnitText.duration(electionTimeout), UnitText.duration(heartbeat));
  }
}
