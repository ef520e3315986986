package dev.rondo.etcd.companion.consensus;

import dev.rondo.etcd.companion.text.UnitText;
import java.time.Duration;

/**
 * The timeouts and intervals between members.
 *
 * @param electionMin the minimum election timeout: a follower that receives nothing from its leader
 *     starts an election after a random time between this and {@code electionMax}
 * @param heartbeat the interval at which an idle leader sends heartbeats; a fifth of {@code
 *     electionMin} or less, so that a few may be late
 * @param restartElection how long a restarted member waits for a message from its leader before it
 *     starts an election
 */
public record ConsensusTimings(
    Duration electionMin, Duration electionMax, Duration heartbeat, Duration restartElection) {

  /** For busy machines: a pause of half a second does not cause an election. */
  public static final ConsensusTimings CI = of(Duration.ofSeconds(1), Duration.ofMillis(100));

  /** For machines with little load. */
  public static final ConsensusTimings FAST = of(Duration.ofMillis(200), Duration.ofMillis(40));

  public ConsensusTimings {
    if (electionMin.compareTo(electionMax) > 0) {
      throw new IllegalArgumentException(
          "internal error: electionMin is above electionMax; this is a bug in the companion");
    }
    if (heartbeat.multipliedBy(2).compareTo(electionMin) > 0) {
      throw new IllegalArgumentException(
          "internal error: heartbeat must be at most half of electionMin (%s), but was %s"
                  .formatted(UnitText.duration(electionMin), UnitText.duration(heartbeat))
              + "; this is a bug in the companion");
    }
  }

  /**
   * Returns timings whose maximum election timeout is a fifth above the minimum. A wider range
   * would delay elections. Ratis draws a timeout, and draws another one if the leader was active in
   * the meantime, so a follower may wait for the sum of both. Also, a candidate that lacks the last
   * entries leaves the election to a later one.
   */
  public static ConsensusTimings of(Duration electionMin, Duration heartbeat) {
    return new ConsensusTimings(electionMin, electionMax(electionMin), heartbeat, electionMin);
  }

  /** Returns these timings with another {@link #restartElection}. */
  public ConsensusTimings withRestartElection(Duration restartElection) {
    return new ConsensusTimings(electionMin, electionMax, heartbeat, restartElection);
  }

  /** Returns the maximum election timeout for a minimum. */
  public static Duration electionMax(Duration electionMin) {
    return electionMin.multipliedBy(6).dividedBy(5);
  }
}
