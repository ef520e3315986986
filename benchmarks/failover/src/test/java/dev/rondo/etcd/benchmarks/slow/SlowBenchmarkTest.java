package dev.rondo.etcd.benchmarks.slow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.rondo.RondoUnderFaults;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the benchmark still works. It checks no times. */
@Timeout(120)
@Slow
@FullRun.Programs
class SlowBenchmarkTest {
  private static final List<Contestant> RONDO =
      List.of(
          Contestant.java(
              Contestant.RONDO,
              RondoUnderFaults.class.getName(),
              System.getProperty("java.class.path")));

  @Test
  void measuresAThrottledFollowerAndDistantMembers() throws Exception {
    List<String> brief =
        List.of(
            "--rounds=1", "--seconds=1", "--warm-up-seconds=1", "--rows=throttled,serializable");

    assertThat(SlowBenchmark.run(brief, RONDO))
        .contains("| runs 40 ms of every 200 | Rondo |", "| serializable | Rondo |");
  }

  @Test
  void refusesAnUnknownPolicy() {
    assertThatThrownBy(() -> SlowBenchmark.run(List.of("--policies=RANDOM"), RONDO))
        .hasMessageStartingWith("--policies must be of ")
        .hasMessageEndingWith(", was RANDOM");
  }
}
