package dev.rondo.etcd.integration.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the program with what is written for etcd. */
@Timeout(300)
@FullRun.BeforeRelease
class ProgramSetUpTest {
  @TempDir private Path folder;

  @Test
  void servesTlsPlainAndMetricsUrlsFromAConfigFileAndPrintsBothReadyMessages() throws Exception {
    try (var certificates = Certificates.create()) {
      var text =
          """
          listen-client-urls: http://127.0.0.1:0,https://127.0.0.1:0
          listen-metrics-urls: http://127.0.0.1:0
          log-level: error
          client-transport-security:
            cert-file: %s
            key-file: %s
          """
              .formatted(certificates.member(0).certificate(), certificates.member(0).key());
      var file = Files.writeString(folder.resolve("etcd.yml"), text);

      try (var server = ServerProcess.start("--config-file", file.toString())) {
        var secure = Curl.of(server, "--cacert", certificates.ca().toString());
        var plain = new Curl(server.banner("also"), List.of());
        var metrics = new Curl(server.banner("metrics"), List.of());

        assertThat(secure.endpoint()).startsWith("https://");
        assertThat(secure.post("/v3/kv/put", "{'key':'YQ=='}")).endsWith("200");
        assertThat(plain.post("/v3/kv/range", "{'key':'YQ=='}")).contains("\"count\":\"1\"");
        assertThat(metrics.get("/metrics")).contains("etcd_server_is_leader 1");
        await().until(() -> server.output().contains("ready to serve client requests"));
        assertThat(server.output().lines())
            .contains("Ready to serve client requests. Ctrl-C stops it.");
      }
    }
  }

  @Test
  void theEtcd37AuthRulesRejectAnUnauthenticatedLeaseGrant() throws Exception {
    try (var server =
        ServerProcess.start("--listen-client-urls=http://127.0.0.1:0", "--auth-rules=3.7")) {
      var curl = Curl.of(server);
      curl.post("/v3/auth/user/add", "{'name':'root','password':'secret'}");
      curl.post("/v3/auth/user/grant", "{'user':'root','role':'root'}");
      curl.post("/v3/auth/enable", "{}");

      assertThat(curl.post("/v3/lease/grant", "{'TTL':60}")).contains("user name is empty");
    }
  }

  @Test
  void aTokenExpiresAfterTheConfiguredTtl() throws Exception {
    var text = "listen-client-urls: http://127.0.0.1:0\nauth-token-ttl: 1\n";
    try (var server =
        ServerProcess.start(
            "--config-file=" + Files.writeString(folder.resolve("etcd.yml"), text))) {
      var curl = Curl.of(server);
      curl.post("/v3/auth/user/add", "{'name':'root','password':'secret'}");
      curl.post("/v3/auth/user/grant", "{'user':'root','role':'root'}");
      curl.post("/v3/auth/enable", "{}");
      var login = curl.post("/v3/auth/authenticate", "{'name':'root','password':'secret'}");
      assertThat(login).contains("\"token\":");
      var root =
          Curl.of(
              server,
              "-H",
              "Authorization: " + login.replaceFirst(".*\"token\":\"([^\"]+)\".*", "$1"));

      // Each use begins the time anew.
      await()
          .pollInterval(Duration.ofMillis(1100))
          .untilAsserted(
              () ->
                  assertThat(root.post("/v3/auth/user/list", "{}")).contains("invalid auth token"));
    }
  }

  @Test
  void reportsAllConfigurationErrorsAndCreatesNoDataDirectory() throws Exception {
    var data = folder.resolve("data");
    var text = "data-dir: " + data + "\nlisten-client-urls: 127.0.0.1\nauth-token: jwt\n";
    var file = Files.writeString(folder.resolve("etcd.yml"), text);

    try (var server = ServerProcess.start("--config-file=" + file, "--member=3")) {
      assertThat(server.exitCode()).isEqualTo(2);
      assertThat(server.output().lines().filter(line -> line.startsWith("error: "))).hasSize(3);
      assertThat(data).doesNotExist();
    }
  }
}
