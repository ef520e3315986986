package dev.rondo.etcd.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the benchmark still works. It checks no times. */
@Timeout(180)
@Slow
@FullRun.BeforeRelease
class FleetBenchmarkTest {
  @Test
  void theRondoAndJetcdFleetsCompleteEachPhase() throws Exception {
    List<String> brief =
        List.of("--sizes=3", "--rounds=1", "--idle-seconds=1", "--phase-seconds=1");

    assertThat(FleetBenchmark.run(Path.of(".."), brief))
        .contains(
            "3 clients: the cluster restarts", "| Rondo | jetcd 0.8.7 |", "| `Authenticate` |")
        .doesNotContain("given up");
  }
}
