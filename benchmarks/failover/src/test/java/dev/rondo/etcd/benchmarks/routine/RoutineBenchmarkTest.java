package dev.rondo.etcd.benchmarks.routine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the benchmark still works. It checks no times. */
@Timeout(300)
@Slow
@FullRun.BeforeRelease
class RoutineBenchmarkTest {
  @Test
  void measuresRondoAndJetcdDuringARollingRestart() throws Exception {
    List<String> brief = List.of("--events=restarts", "--restarts=1", "--fleet=2");

    String table = RoutineBenchmark.run(Path.of(".."), brief);

    assertThat(table)
        .contains("| Rondo | jetcd 0.8.7 |", "| lost watches | 0 |", "| lost locks | 0 |");
  }
}
