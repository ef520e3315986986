package dev.rondo.etcd.companion.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.companion.CompanionTls;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient.Version;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the faults of members apply to both versions of HTTP. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Slow
class HttpFaultsTest {
  private static final String WATCH = "{'create_request':{'key':'YQ=='}}";

  private static Certificates certificates;
  private static CompanionCluster cluster;
  private static CompanionMember member;

  @BeforeAll
  static void start() {
    certificates = Certificates.create();
    var files = certificates.member(0);
    var tls = CompanionTls.builder().identity(files.certificate(), files.key()).build();
    cluster = CompanionCluster.builder().members(3).tls(tls).start();
    member = cluster.members().stream().filter(one -> !one.isLeader()).findAny().orElseThrow();
  }

  @AfterAll
  static void stop() {
    cluster.close();
    certificates.close();
  }

  private static GatewayClient client(Version version) throws IOException {
    var client = GatewayClient.secure(member.endpoint(), version, certificates.ca());
    assertThat(client.get("/version").version()).isEqualTo(version);
    await().until(() -> client.get("/health").statusCode() == 200);
    return client;
  }

  @ParameterizedTest
  @EnumSource
  void aPausedMemberRespondsWhenItResumes(Version version) throws Exception {
    var client = client(version);

    member.pause();
    var held = client.send(client.request("/v3/maintenance/status", ""));

    assertThatThrownBy(() -> held.get(200, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    member.resume();
    assertThat(held.get().statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @EnumSource
  void aKilledMemberBreaksItsWatchesAndServesAfterARestart(Version version) throws Exception {
    var client = client(version);
    var watch = client.lines(client.request("/v3/watch", WATCH));
    assertThat(watch.next()).contains("\"created\":true");

    member.kill();

    assertThatThrownBy(watch::next).isInstanceOf(UncheckedIOException.class);
    member.restart();
    assertThat(client(version).post("/v3/maintenance/status", "").statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @EnumSource
  void aSlowMemberRespondsLate(Version version) throws Exception {
    var client = client(version);
    var delay = Duration.ofMillis(150);

    member.slowDown(delay);
    long start = System.nanoTime();
    var response = client.post("/v3/maintenance/status", "");
    var took = Duration.ofNanos(System.nanoTime() - start);
    member.heal();

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(took).isGreaterThanOrEqualTo(delay);
  }

  @Test
  void anIsolatedMemberIsUnhealthyAndEndsWatchesThatNeedALeader() throws Exception {
    var client = client(Version.HTTP_2);
    var request = client.request("/v3/watch", WATCH).header("Grpc-Metadata-hasleader", "true");
    var watch = client.lines(request);
    assertThat(watch.next()).contains("\"created\":true");

    member.isolate();

    assertThat(watch.next())
        .startsWith("{\"error\":{\"code\":14,")
        .contains("etcdserver: no leader");
    assertThat(watch.hasNext()).isFalse();
    assertThat(client.send(request).get().statusCode()).isEqualTo(503);
    assertThat(client.get("/health").statusCode()).isEqualTo(503);
    assertThat(client.get("/health").body()).contains("RAFT NO LEADER");
    assertThat(client.get("/health?serializable=true").statusCode()).isEqualTo(200);
    assertThat(client.get("/readyz").statusCode()).isEqualTo(503);
    assertThat(client.get("/readyz").body())
        .contains("[-]linearizable_read failed: etcdserver: no leader");
    assertThat(client.get("/livez").statusCode()).isEqualTo(200);
    assertThat(client.get("/metrics").body()).contains("\netcd_server_has_leader 0\n");
    member.heal();
  }

  @Test
  void anAlarmMakesAMemberUnhealthyUnlessItIsExcluded() {
    try (var full = CompanionCluster.builder().start()) {
      var client = GatewayClient.plain(full.endpoints().get(0));

      client.post("/v3/maintenance/alarm", "{'action':'ACTIVATE','alarm':'NOSPACE','memberID':1}");

      assertThat(client.get("/health").body())
          .isEqualTo("{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}");
      assertThat(client.get("/health?exclude=NOSPACE").statusCode()).isEqualTo(200);
    }
  }
}
