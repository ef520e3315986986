package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.text.UnitText;
import java.time.Duration;

/**
 * The Raft election timeout and heartbeat interval of a cluster; see {@link
 * CompanionClusterBuilder#timings}.
 *
 * @param electionTimeout the minimum time that a follower waits for a message from the leader
 *     before the follower starts an election. A follower typically waits 1.5 times this long, and
 *     up to 2.5 times under load.
 * @param heartbeat the interval at which an idle leader sends heartbeats to its followers; at least
 *     10 ms, and at most half of {@code electionTimeout}
 */
public record Timings(Duration electionTimeout, Duration heartbeat) {
  private static final long LEAST_MILLIS = 10;

  /**
   * An election timeout of 1 s and a heartbeat interval of 100 ms, which suit busy machines such as
   * CI runners. These values are the default, as in etcd.
   */
  public static final Timings CI = new Timings(Duration.ofSeconds(1), Duration.ofMillis(100));

  /**
   * An election timeout of 200 ms and a heartbeat interval of 40 ms, which suit idle machines. If
   * the JVM pauses for as long as the election timeout, the leader may lose its leadership.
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
