package dev.rondo.etcd.benchmarks.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.rondo.ExactlyOnceUnderFaults;
import dev.rondo.etcd.benchmarks.rondo.RondoLocks;
import dev.rondo.etcd.benchmarks.rondo.RondoUnderFaults;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the benchmark still works. It checks no times. */
@Timeout(120)
@Slow
@FullRun.Programs
class FailoverBenchmarkTest {
  private static final Path BENCHMARKS = Path.of("..");

  @Test
  void measuresAllClientsWhileAFollowerIsKilled() throws Exception {
    List<String> brief =
        List.of(
            "--rounds=1",
            "--faults=kill",
            "--victims=follower",
            "--transport=plaintext",
            "--fault-seconds=2",
            "--warm-up-seconds=1",
            "--before-seconds=1",
            "--after-seconds=1");

    String table =
        FailoverBenchmark.run(
            brief,
            List.of(
                Contestant.java(
                    Contestant.RONDO,
                    RondoUnderFaults.class.getName(),
                    System.getProperty("java.class.path")),
                Contestant.java(
                    Contestant.EXACTLY_ONCE,
                    ExactlyOnceUnderFaults.class.getName(),
                    System.getProperty("java.class.path")),
                Contestant.built(
                    BENCHMARKS, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdUnderFaults"),
                Contestant.built(BENCHMARKS, Contestant.IBM, "peers/ibm", "ibm.IbmUnderFaults")));

    assertThat(table)
        .contains("| plaintext | kill -9 | follower | Rondo | 0 |")
        .contains("| plaintext | kill -9 | follower | Rondo, exactly once | 0 | 0 (0) |")
        .contains("| plaintext | kill -9 | follower | jetcd 0.8.7 |")
        .contains("| plaintext | kill -9 | follower | IBM 0.0.24 |");
  }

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

  @Test
  void measuresTheWaysToReadALargeRange() {
    assertThat(new ScanBenchmark(List.of("--rounds=1", "--keys=300")).run())
        .contains("| Rondo, `scan` |", "| Rondo, `cache` |", "| stub, one `Range` |");
  }
}
