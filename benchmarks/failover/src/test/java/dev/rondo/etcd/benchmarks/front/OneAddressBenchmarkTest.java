package dev.rondo.etcd.benchmarks.front;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.rondo.RondoInGroups;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the benchmark still works. It checks no times. */
@Slow
@FullRun.Programs
@Timeout(180)
class OneAddressBenchmarkTest {
  @Test
  void measuresAFrozenFollowerBehindEachFront() throws Exception {
    String tables =
        run(
            "--tables=faults",
            "--faults=follower-frozen",
            "--security=tls-login",
            "--fault-seconds=1");

    assertThat(tables)
        .contains(
            "| fault | an endpoint for each member | DNS name | HAProxy | etcd gateway | nginx |")
        .containsPattern("\\| a follower is frozen; TLS, login( \\| \\d+\\.\\d\\d[^|]*){5} \\|")
        .containsPattern("TLS, login( \\| [-+][.\\d]+ / [-+][.\\d]+ / [-+][.\\d]+){4} \\|")
        .doesNotContain("lost or doubled");
  }

  @Test
  void countsTheConnectionsOfIdleClients() throws Exception {
    String table =
        run("--tables=cost", "--fronts=endpoints,dns", "--start-seconds=1", "--idle-seconds=1");

    assertThat(table)
        .containsPattern("\\| Rondo, a cluster of 1( \\| [1-9]\\.0 / \\d\\.0 / 1\\.0){2} \\|");
  }

  private static String run(String... options) throws Exception {
    var rondo =
        Contestant.java(
            Contestant.RONDO, RondoInGroups.class.getName(), System.getProperty("java.class.path"));
    var all = new ArrayList<>(List.of(options));
    all.add("--per-role=1");
    var output = new StringBuilder();
    OneAddressBenchmark.run(new FrontSettings(all, List.of(rondo)), output::append);
    return output.toString();
  }
}
