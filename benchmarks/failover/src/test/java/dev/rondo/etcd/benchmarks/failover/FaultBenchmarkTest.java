package dev.rondo.etcd.benchmarks.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the benchmark still works under each of its names. It checks no times. */
@Timeout(180)
@Slow
@FullRun.BeforeRelease
class FaultBenchmarkTest {
  private static final String BRIEF =
      "--rounds=1 --warm-up-seconds=1 --before-seconds=1 --fault-seconds=2 --after-seconds=1";

  @Test
  void writersKeepTheirRateWhileTheLeaderIsFrozen() throws Exception {
    String tables = run("--faults=leader-frozen --clients=rondo,jetcd --per-role=1");

    assertThat(tables)
        .contains(
            "A cell has Rondo / jetcd 0.8.7.",
            "| fault | an endpoint for each member | etcd gateway |",
            "The load of all processors");
    assertThat(row(tables, "The longest call"))
        .matches("\\| the leader is frozen( \\| [.\\d]+ / [.\\d]+){2} \\|");
    assertThat(row(tables, "The calls that took over 1 s")).doesNotContain("/ 0 ");
    assertThat(row(tables, "Lost leases")).matches(".*frozen( \\| . of 1 / . of 1){2} \\|");
    assertThat(Pattern.compile(" of (\\d+)").matcher(row(tables, "Failed writes")).results())
        .hasSize(4)
        .allMatch(writes -> Integer.parseInt(writes.group(1)) >= 3 * 20);
  }

  @Test
  void theOneAddressPresetReportsEachLoadBalancerAndNewlyStartedClients() throws Exception {
    String tables =
        run(
            "--preset=one-address --tables=faults --clients=Rondo --faults=follower-frozen --security=tls-login --per-role=1 --newcomers=1");

    assertThat(tables)
        .contains(
            "| fault | an endpoint for each member | DNS name | HAProxy | etcd gateway | nginx |");
    assertThat(row(tables, "The longest first read"))
        .matches(".*frozen; TLS, login( \\| [.\\d]+){5} \\|");
    assertThat(row(tables, "Events that were skipped")).endsWith("login | 0 | 0 | 0 | 0 | 0 |");
  }

  @Test
  void theOneAddressPresetCountsTheConnectionsOfIdleClients() throws Exception {
    assertThat(
            run(
                "--preset=one-address --tables=cost --clients=Rondo --fronts=endpoints,dns --per-role=1 --start-seconds=1 --idle-seconds=1"))
        .containsPattern("\\| Rondo, a cluster of 1( \\| [1-9]\\.0 / \\d\\.0 / 1\\.0){2} \\|");
  }

  @Test
  void theFailoverPresetHasAColumnForEachClientLibrary() throws Exception {
    String tables =
        run(
            "--preset=failover --clients=rondo,exactly-once,jetcd,ibm --faults=kill --victims=follower --transport=plaintext");

    assertThat(tables)
        .contains("| fault | Rondo | Rondo, exactly once | jetcd 0.8.7 | IBM 0.0.24 |");
    assertThat(row(tables, "Writes that were applied twice"))
        .matches(".*killed( \\| 0 of \\d+){4} \\|");
  }

  @Test
  void theLateEventsPresetMeasuresOnlyWatches() throws Exception {
    String tables =
        run("--preset=late-events --clients=rondo,reading --faults=frozen --watchers=3");

    assertThat(tables)
        .contains("| fault | Rondo | Rondo that also reads |")
        .doesNotContain("The longest call");
    assertThat(row(tables, "The latest event"))
        .matches("\\| a follower is frozen( \\| [.\\d]+){2} \\|");
  }

  @Test
  void theSlowPresetReportsAThrottledFollowerAndDistantMembers() throws Exception {
    assertThat(run("--preset=slow --clients=Rondo --rows=throttled,serializable"))
        .contains(
            "| a follower runs 40 ms of every 200 |",
            "30 ms away, serializable reads |",
            "The mean of the reads")
        .doesNotContain("Failed writes");
  }

  @Test
  void theValueSizesPresetHasAColumnForEachSize() throws Exception {
    String tables = run("--preset=value-sizes --sizes=100,500000 --faults=follower-frozen");

    assertThat(tables).contains("member, 100 B |", "member, 500000 B |");
    assertThat(row(tables, "The latest event")).matches(".*frozen( \\| [.\\d]+){2} \\|");
  }

  @Test
  void thePicturePresetDrawsALaneForEachClient(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("calls.svg");

    var unused = run("--preset=picture --clients=Rondo --picture=" + file);

    assertThat(file).content().contains("frozen for 2 s", ">Rondo</text>");
  }

  private static String run(String options) throws Exception {
    var output = new StringBuilder();
    FaultBenchmark.run(
        Path.of(".."), List.of((options + " " + BRIEF).split(" ", -1)), output::append);
    return output.toString();
  }

  /** Returns the first row of the first table with such a caption. */
  private static String row(String tables, String caption) {
    return tables
        .lines()
        .dropWhile(line -> !line.startsWith(caption))
        .skip(4)
        .findFirst()
        .orElseThrow();
  }
}
