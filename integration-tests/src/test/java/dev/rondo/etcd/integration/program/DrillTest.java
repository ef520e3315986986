package dev.rondo.etcd.integration.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the verdicts and exit codes of the program's drill. */
@Timeout(400)
@FullRun.BeforeRelease
class DrillTest {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** The limits are high because this test is not about the speed of the machine. */
  @Test
  void aClientThatRecoversWithinTheLimitPassesEveryFault() throws Exception {
    var length = "--length=" + Lengths.of(400, 4000) + "ms";
    try (var drill = ServerProcess.start("drill", length, "--limit=1m", "--max-slow=100");
        var etcd = Etcd.builder().endpoints(drill.endpoints()).build();
        var load =
            BackgroundLoad.start(
                etcd.kv().with(call -> call.timeout(Duration.ofSeconds(2))), "drill/", 1, 1)) {
      assertThat(drill.exitCode()).as(drill.output()).isZero();

      assertThat(load.successes()).isPositive();
      assertThat(drill.output().lines().filter(line -> line.contains(" 1  pass "))).hasSize(8);
      assertThat(drill.output())
          .contains("may pass by waiting", "The drill counts attempts at the server.")
          .endsWith("PASSED\n");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"connections", "requests"})
  void aClientBehindTheBuiltInLoadBalancerPasses(String kind) throws Exception {
    try (var drill =
            ServerProcess.start(
                "drill",
                "--front=" + kind,
                "--front-port=0",
                "--length=400ms",
                "--limit=1m",
                "--max-slow=100");
        var etcd = Etcd.builder().endpoints(drill.banner("front")).build();
        var load =
            BackgroundLoad.start(
                etcd.kv().with(call -> call.timeout(Duration.ofSeconds(2))), "drill/", 1, 1)) {
      assertThat(drill.exitCode()).as(drill.output()).isZero();

      assertThat(load.successes()).isPositive();
      assertThat(drill.output()).contains("only at the load balancer").endsWith("PASSED\n");
    }
  }

  @Test
  void rondoWithDefaultSettingsPassesWithAnIsolatedLeaderAndASlowFollower() throws Exception {
    try (var drill =
            ServerProcess.start(
                "drill", "--faults=leader-isolated,follower-slow", "--limit=6500ms");
        var etcd = Etcd.builder().endpoints(drill.endpoints()).build();
        var load = BackgroundLoad.start(etcd.kv(), "drill/", 1, 1)) {
      assertThat(drill.exitCode()).as(drill.output()).isZero();

      assertThat(load.successes()).isPositive();
    }
  }

  @Test
  void aClientThatStaysWithAFrozenMemberFails() throws Exception {
    try (var drill =
        ServerProcess.start("drill", "--faults=leader-frozen", "--length=4s", "--limit=2s")) {
      var endpoint = drill.endpoints().get(2);
      putUntilTheEnd(() -> endpoint);

      assertThat(drill.exitCode()).as(drill.output()).isEqualTo(4);
      assertThat(drill.output())
          .contains("client 1   my-program")
          .containsPattern("leader-frozen .* FAIL ")
          .endsWith("FAILED: leader-frozen\n");
    }
  }

  @Test
  void aClientThatStaysWithASlowMemberFails() throws Exception {
    try (var drill = ServerProcess.start("drill", "--faults=follower-slow", "--limit=1m")) {
      var endpoint = drill.endpoints().get(2);
      putUntilTheEnd(() -> endpoint);

      assertThat(drill.exitCode()).as(drill.output()).isEqualTo(4);
      assertThat(drill.output())
          .containsPattern("follower-slow .* FAIL .* (\\d+) of \\1 Put")
          .endsWith("FAILED: follower-slow\n");
    }
  }

  /** The client asks the console which member is slow, so the machine's speed does not matter. */
  @Test
  void aClientThatFailsOverFromASlowMemberPasses() throws Exception {
    try (var drill =
        ServerProcess.start(
            "drill", "--faults=follower-slow", "--length=4s", "--limit=1m", "--console-port=0")) {
      var endpoints = drill.endpoints();
      var members = HttpRequest.newBuilder(URI.create(drill.banner("console")).resolve("/members"));
      putUntilTheEnd(
          () -> {
            var states = HTTP.send(members.build(), BodyHandlers.ofString()).body();
            return endpoints.get(states.contains("\"slowMillis\":150") ? 1 : 0);
          });

      assertThat(drill.exitCode()).as(drill.output()).isZero();
      assertThat(drill.output()).containsPattern("follower-slow .* pass ").endsWith("PASSED\n");
    }
  }

  private static void putUntilTheEnd(Callable<String> endpoint) {
    assertThatThrownBy(
            () -> {
              while (true) {
                var put =
                    HttpRequest.newBuilder(URI.create(endpoint.call() + "/v3/kv/put"))
                        .header("User-Agent", "my-program")
                        .POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                        .build();
                HTTP.send(put, BodyHandlers.discarding());
              }
            })
        .isInstanceOf(IOException.class);
  }

  @Test
  void aDrillStoppedByASignalDoesNotPass() throws Exception {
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
      assertThat(drill.output()).contains("error: only 0 of 1 clients sent requests steadily");
    }
  }
}
