package dev.rondo.etcd.integration.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.integration.BackgroundLoad;
import dev.rondo.etcd.integration.Lengths;
import dev.rondo.etcd.testing.CiOnly;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the verdicts and exit codes of the program's drill. */
@Timeout(400)
@CiOnly
class DrillTest {
  /** The limit is high because this test is not about the speed of the machine. */
  @Test
  void aClientThatRecoversWithinTheLimitPassesEveryFault() throws Exception {
    var length = "--length=" + Lengths.of(400, 4000) + "ms";
    try (var drill = ServerProcess.start("drill", length, "--limit=1m");
        var etcd = Etcd.builder().endpoints(drill.endpoints()).build();
        var load =
            BackgroundLoad.start(
                etcd.kv().with(call -> call.timeout(Duration.ofSeconds(2))), "drill/", 1, 1)) {
      assertThat(drill.exitCode()).as(drill.output()).isZero();

      assertThat(load.successes()).isPositive();
      assertThat(drill.output().lines().filter(line -> line.contains(" 1  pass "))).hasSize(7);
      assertThat(drill.output())
          .contains("may pass by waiting", "The server sees attempts.")
          .endsWith("PASSED\n");
    }
  }

  @Test
  void aClientThatStaysWithAFrozenMemberFails() throws Exception {
    try (var drill =
        ServerProcess.start("drill", "--faults=leader-frozen", "--length=4s", "--limit=2s")) {
      putUntilTheEnd(drill.endpoints().get(2));

      assertThat(drill.exitCode()).as(drill.output()).isEqualTo(4);
      assertThat(drill.output())
          .contains("client 1   my-program")
          .containsPattern("leader-frozen .* FAIL ")
          .endsWith("FAILED: leader-frozen\n");
    }
  }

  private static void putUntilTheEnd(String endpoint) {
    var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    var put =
        HttpRequest.newBuilder(URI.create(endpoint + "/v3/kv/put"))
            .header("User-Agent", "my-program")
            .POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
            .build();
    assertThatThrownBy(
            () -> {
              while (true) {
                client.send(put, BodyHandlers.discarding());
              }
            })
        .isInstanceOf(IOException.class);
  }

  @Test
  void aDrillThatASignalEndsDoesNotPass() throws Exception {
    try (var drill = ServerProcess.start("drill")) {
      drill.endpoints();

      drill.signal("TERM");

      assertThat(drill.exitCode()).isEqualTo(5);
    }
  }

  @Test
  void aDrillWithoutAClientDoesNotPass() throws Exception {
    try (var drill = ServerProcess.start("drill", "--wait=10ms")) {
      assertThat(drill.exitCode()).isEqualTo(5);
      assertThat(drill.output()).contains("error: 0 of 1 clients kept calling");
    }
  }
}
