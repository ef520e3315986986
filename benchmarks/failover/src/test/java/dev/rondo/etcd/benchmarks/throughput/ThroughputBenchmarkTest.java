package dev.rondo.etcd.benchmarks.throughput;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the benchmark still works. It checks no times. */
@Timeout(120)
@Slow
@FullRun.BeforeRelease
class ThroughputBenchmarkTest {
  @Test
  void measuresPutsAndGets() throws Exception {
    List<String> brief =
        List.of(
            "--rounds=1",
            "--round-millis=20",
            "--warm-up-millis=1",
            "--callers=8",
            "--value-bytes=2000",
            "--clients=batching");

    assertThat(ThroughputBenchmark.run(Path.of(".."), brief))
        .contains("| put | 8 | Rondo, batching |", "| get | 8 | Rondo, batching |");
  }

  @Test
  void showsWhereTheReadsWent() throws Exception {
    List<String> brief =
        List.of(
            "--rounds=1",
            "--round-millis=500",
            "--warm-up-millis=1",
            "--callers=8",
            "--operations=get",
            "--clients=leader-first",
            "--leader=first,last");

    assertThat(ThroughputBenchmark.run(Path.of(".."), brief))
        .containsSubsequence(
            "first in the list", "| 100 / 0 / 0 |", "last in the list", "| 0 / 0 / 100 |");
  }
}
