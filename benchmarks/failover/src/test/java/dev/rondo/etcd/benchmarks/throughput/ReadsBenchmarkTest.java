package dev.rondo.etcd.benchmarks.throughput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests that the benchmark still works. It checks no times. A wrong number of keys fails a run. */
@Timeout(240)
@Slow
@FullRun.BeforeRelease
class ReadsBenchmarkTest {
  private static String run(String... options) throws Exception {
    List<String> brief =
        new ArrayList<>(
            List.of("--rounds=1", "--round-millis=1", "--warm-up-millis=1", "--keys=2500"));
    brief.addAll(List.of(options));
    return new ReadsBenchmark(brief).run(Path.of(".."));
  }

  @Test
  void comparesGetsScansAndTransactionsWithThePeers() throws Exception {
    assertThat(run("--tables=speed,latency"))
        .contains(
            "| jetcd 0.8.7 | IBM 0.0.24 |", "| paged-scan | 2,500 × 100 B |", "| 64, bursts |")
        .doesNotContain("NaN", "|  |");
  }

  @Test
  void callsAFeatureThroughEachApi() throws Exception {
    assertThat(run("--tables=features", "--jobs=watch,children", "--shapes=paths"))
        .contains("| Rondo, typed |", "| jetcd over Rondo, async |", "| watch |", "| children |");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void measuresTheMemoryOfAScan() throws Exception {
    assumeTrue(EtcdBackend.any().isReal(), "needs etcd");

    assertThat(run("--tables=memory", "--jobs=scan", "--shapes=uuids"))
        .contains("| scan | 2,500 × 100 B | Rondo |");
  }
}
