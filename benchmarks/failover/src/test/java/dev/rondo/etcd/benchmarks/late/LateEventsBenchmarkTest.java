package dev.rondo.etcd.benchmarks.late;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.rondo.RondoUnderFaults;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the benchmark still works, and counts correctly. It checks no times. */
@Slow
@FullRun.Programs
@Timeout(120)
class LateEventsBenchmarkTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final List<Long> WRITES = List.of(0L, SECOND, 2 * SECOND);

  @Test
  void measuresAFrozenFollower() throws Exception {
    var rondo =
        Contestant.java(
            Contestant.RONDO,
            RondoUnderFaults.class.getName(),
            System.getProperty("java.class.path"));

    assertThat(
            LateEventsBenchmark.run(
                List.of("--rounds=1", "--fault-seconds=1", "--faults=frozen"), List.of(rondo)))
        .contains("| the follower | Rondo |", "| is frozen | ")
        .doesNotContain("lost or doubled");
  }

  @Test
  void anEventThatHasNotComeCountsUntilTheEnd() {
    List<String> heard = List.of("0 5 0", "1 5 0", "0 1000000005 1", "0 2000000005 2");

    assertThat(Lateness.of(heard, WRITES, 1, 9 * SECOND).cell()).isEqualTo("over 8");
  }

  @Test
  void aGapIsReported() {
    List<String> heard = List.of("0 5 0", "0 2500000000 2");

    assertThat(Lateness.of(heard, WRITES, 1, 9 * SECOND).cell())
        .isEqualTo("0.50, 1 lost or doubled");
  }
}
