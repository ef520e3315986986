package dev.rondo.etcd.benchmarks.shortfaults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the benchmark still works. It checks no times. */
@Timeout(300)
@Slow
@FullRun.BeforeRelease
class ShortFaultBenchmarkTest {
  @Test
  void measuresRondoAndJetcdDuringAnOutageAndAGracefulStop() {
    requireSandbox();

    String table =
        Command.run(
            "./sandbox",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:-UsePerfData",
            "-Detcd.bin=" + System.getProperty("etcd.bin", ""),
            "-cp",
            System.getProperty("java.class.path"),
            ShortFaultBenchmark.class.getName(),
            "..",
            "--faults=outage-one-member,leader-stops",
            "--outage-millis=100",
            "--stops=1");

    assertThat(table)
        .contains(
            "| Rondo | jetcd 0.8.7 |", "| Failed puts | 0 of ", "| Median wait of the member");
  }

  private static void requireSandbox() {
    var unused = EtcdBackend.processes();
    OutsideProgram.IP.require();
    OutsideProgram.IPTABLES.require();
    if (Command.end(List.of("./sandbox", "true"), "").code() != 0) {
      throw new MissingPrerequisite("root on Linux, for network namespaces");
    }
  }
}
