package dev.rondo.etcd.seeds;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the whole client under faults that are drawn from seeds. {@code -Drondo.seed=7} replays one
 * seed, and {@code -Drondo.seeds=1..100000} runs others than the usual ones.
 */
class SeedsTest {
  private static final String USUAL = "1..100";

  private static LongStream seeds() {
    String one = System.getProperty("rondo.seed");
    if (one != null && !one.matches("\\d{1,18}")) {
      throw new IllegalArgumentException("rondo.seed must be a number such as 7, was " + one);
    } else if (one != null) {
      return LongStream.of(Long.parseLong(one));
    }
    String range = System.getProperty("rondo.seeds", USUAL);
    Matcher bounds = Pattern.compile("(\\d{1,18})\\.\\.(\\d{1,18})").matcher(range);
    if (!bounds.matches() || Long.parseLong(bounds.group(1)) > Long.parseLong(bounds.group(2))) {
      throw new IllegalArgumentException(
          "rondo.seeds must be a range such as 1..1000, was " + range);
    }
    return LongStream.rangeClosed(Long.parseLong(bounds.group(1)), Long.parseLong(bounds.group(2)));
  }

  @Test
  void clientGuaranteesHoldUnderTheFaultsOfEachSeed() {
    // The usual seeds leave the other processors to the tests that run beside them.
    (System.getProperty("rondo.seeds") == null ? seeds() : seeds().parallel())
        .forEach(SeededRun::runAll);
  }

  /** Runs the seeds without JUnit, for {@code .ci/try-mutants}. */
  public static void main(String[] args) {
    seeds().forEach(SeededRun::runAll);
  }

  /**
   * A JWT that a balancer of requests refuses at once; a token that only an isolated member may
   * know; events that wait behind large responses after a stall; an election while a token is
   * replaced; a tick between two responses of a burst; a copy of a read that loses its race; a
   * login on a connection that was idle since an election; a stream that the client has paused;
   * uploads that began before the first was answered; watches that leave a dropped connection late,
   * after a compaction or after a login; a slot whose lease a foreign backend has granted; a lock
   * key whose put is overtaken by its deletion; a write's response that overtakes events on a
   * saturated link; a failover of watches soon after an outage; and a heartbeat that a hung member
   * answers just before the network holds up its events.
   */
  @ParameterizedTest
  @ValueSource(
      longs = {
        930_857,
        931_540,
        931_901,
        935_141,
        1_799_004_017_925L,
        2_015_933,
        2_018_788,
        5_004_690,
        6_002_924,
        15_000_057,
        15_001_698,
        125_000_052,
        127_001_105,
        127_004_502,
        128_004_777,
        1_799_564_752_208L,
        1_799_564_755_763L
      })
  void seedsThatReachRareScenariosPass(long seed) {
    SeededRun.runAll(seed);
  }
}
