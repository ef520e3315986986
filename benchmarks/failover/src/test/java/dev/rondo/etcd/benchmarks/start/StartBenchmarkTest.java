package dev.rondo.etcd.benchmarks.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests that the benchmark still works. It checks no times. */
@Timeout(120)
@Slow
@FullRun.BeforeRelease
@EnabledOnOs(OS.LINUX)
class StartBenchmarkTest {
  @Test
  void measuresTheStartAndTheIdleTimeOfEachClient() throws Exception {
    List<String> brief =
        List.of("--rounds=1", "--idle-copies=1", "--settle-seconds=1", "--idle-seconds=1");

    assertThat(StartBenchmark.run(Path.of(".."), brief))
        .contains("| CPU to the first put | Rondo |", "| CPU in idle period 3 of 1 s | stub |")
        .doesNotContain("NaN", "Infinity");
  }
}
