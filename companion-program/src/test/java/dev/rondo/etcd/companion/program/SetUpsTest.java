package dev.rondo.etcd.companion.program;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts the kinds of set-ups that compose files, units and manifests have, on loopback. */
@Timeout(120)
class SetUpsTest {
  private static final String PUT = "{'key':'YQ=='}";

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-listen-client-urls http://127.0.0.1:0,http://localhost:0 -name old",
        "ETCD_NAME=a ETCD_INITIAL_CLUSTER=a=http://a.invalid:2380,",
        "ETCD_ENABLE_V2=true ETCD_ADVERTISE_CLIENT_URLS=http://etcd.invalid:2379",
        "ETCD_MAX_TXN_OPS=16384 ETCD_MAX_REQUEST_BYTES=104857600",
        "--listen-metrics-urls=http://127.0.0.1:0 --experimental-initial-corrupt-check=true",
        "ETCD_ENABLE_GRPC_GATEWAY=false ETCD_DISCOVERY=",
        "--auth-token=simple --auth-token-ttl=0 --bcrypt-cost=4",
        "--wal-dir=/wal --cipher-suites=TLS_AES_128_GCM_SHA256 --tls-min-version=TLS1.3"
      })
  void startsAndServesWithCommonEtcdFlagsAndEnvironmentVariables(String setUp) throws Exception {
    try (var cluster = parse(setUp).cluster().start()) {
      assertThat(post(cluster, "put", PUT).statusCode()).isEqualTo(200);
    }
  }

  @Test
  void appliesTheRequestLimitFlags() throws Exception {
    try (var cluster = parse("--max-txn-ops=200 --max-request-bytes=2000000").cluster().start()) {
      assertThat(post(cluster, "txn", reads(200)).statusCode()).isEqualTo(200);
      assertThat(post(cluster, "txn", reads(201)).body()).contains("too many operations");
      assertThat(post(cluster, "put", put(1_950_000)).statusCode()).isEqualTo(200);
      assertThat(post(cluster, "put", put(2_100_000)).body()).contains("request is too large");
    }
  }

  private static String reads(int count) {
    var reads = Collections.nCopies(count, "{'request_range':" + PUT + "}");
    return "{'success':[" + String.join(",", reads) + "]}";
  }

  private static String put(int bytes) {
    return "{'key':'YQ==','value':'" + "AAAA".repeat(bytes / 3) + "'}";
  }

  @Test
  void allowsOnlyTheConfiguredCorsOrigins() throws Exception {
    try (var cluster = parse("--cors=http://a.invalid:1,https://b.invalid").cluster().start()) {
      var allowed = post(cluster, "put", PUT, "Origin", "https://b.invalid");

      assertThat(allowed.headers().firstValue("access-control-allow-origin"))
          .contains("https://b.invalid");
      assertThat(post(cluster, "put", PUT, "Origin", "http://c.invalid").statusCode())
          .isEqualTo(403);
    }
  }

  @Test
  void assignsOneListenUrlToEachMemberIfTheirCountsMatch() {
    var flags = parse("--members=2 --listen-client-urls=http://127.0.0.1:0,http://localhost:0");

    try (var cluster = flags.cluster().start()) {
      assertThat(cluster.endpoints())
          .extracting(endpoint -> URI.create(endpoint).getHost())
          .containsExactly("127.0.0.1", "localhost");
      assertThat(cluster.members()).allMatch(member -> member.endpoints().size() == 1);
    }
  }

  /** Reads variables and arguments, as a shell has them in one line. */
  private static ServerFlags parse(String setUp) {
    var environment = new HashMap<String, String>();
    environment.put("ETCD_LISTEN_CLIENT_URLS", "http://127.0.0.1:0");
    var arguments = new ArrayList<String>();
    for (var word : setUp.split(" ", -1)) {
      if (word.startsWith("ETCD_")) {
        environment.put(word.split("=", 2)[0], word.split("=", 2)[1]);
      } else {
        arguments.add(word);
      }
    }
    return new Invocation(arguments, environment).parse();
  }

  private HttpResponse<String> post(
      CompanionCluster cluster, String call, String body, String... headers)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create(cluster.endpoints().get(0) + "/v3/kv/" + call))
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
