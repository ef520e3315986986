package dev.rondo.etcd.integration.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Stops a JVM for longer than its leases live. */
@Timeout(120)
@FullRun.Scenarios // a JVM that has just started must keep leases of three seconds
class PausedProcessTest {
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void noLeaseOrLockAppearsAliveRightAfterAPauseLongerThanTheTtl(EtcdBackend backend)
      throws IOException {
    try (var cluster = backend.cluster().start();
        var etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      Process holder = JavaProgram.prepare(PausedHolderProgram.class, cluster.endpoints()).start();
      try (var output = holder.inputReader();
          var input = holder.outputWriter()) {
        assertThat(output.readLine()).isEqualTo("held");

        Command.signal(holder, "STOP");
        await().atMost(Duration.ofSeconds(60)).until(() -> etcd.leases().list().isEmpty());
        input.write("\n");
        input.flush();
        Command.signal(holder, "CONT");

        assertThat(output.readLine())
            .isEqualTo("[" + "EXPIRED_UNCONFIRMED, ".repeat(3) + "false, ".repeat(5) + "false]");
      } finally {
        holder.destroyForcibly();
      }
    }
  }
}
