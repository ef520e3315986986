package dev.rondo.etcd.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.rondo.RondoLocks;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that these benchmarks still work. It checks no times. */
@Timeout(120)
@Slow
@FullRun.BeforeRelease
class FeatureBenchmarksTest {
  private static final Path BENCHMARKS = Path.of("..");

  @Test
  void measuresTheLocksOfAllClients() throws Exception {
    String table =
        new LockBenchmark(List.of("--rounds=1", "--round-millis=100"))
            .run(
                List.of(
                    Contestant.java(
                        Contestant.RONDO,
                        RondoLocks.class.getName(),
                        System.getProperty("java.class.path")),
                    Contestant.built(
                        BENCHMARKS, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdLocks")));

    assertThat(table).contains("| 10 | Rondo |").contains("| 10 | jetcd 0.8.7 |");
  }

  @Test
  void measuresAnExactlyOncePutBesideAPlainPut() {
    assertThat(new ExactlyOnceBenchmark(List.of("--rounds=1", "--round-millis=20")).run())
        .contains("| 1 | 1 |", "| 3 | 64 |")
        .doesNotContain("| 0 |", "/ 0 ", "NaN");
  }
}
