package dev.rondo.etcd.companion.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.net.http.HttpClient.Version;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that unfinished requests give their memory back. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Slow
class UnfinishedRequestsTest {
  private static final String PUT = "/v3/kv/put";
  private static final String BODY = "{'key':'YQ==','value':'" + "A".repeat(40_000) + "'}";

  private final long usedBefore = MemoryBudget.OF_JVM.used();

  @Test
  void aStalledBodyIsRefusedUnlessItsMemberIsPaused() throws IOException {
    try (var running = CompanionCluster.builder().start();
        var paused = CompanionCluster.builder().start();
        var held1 = begin(paused, Version.HTTP_1_1);
        var held2 = begin(paused, Version.HTTP_2)) {
      paused.member(0).pause();
      held1.finish();
      held2.finish();

      try (var stalled1 = begin(running, Version.HTTP_1_1);
          var stalled2 = begin(running, Version.HTTP_2)) {
        assertThat(stalled1.response())
            .startsWith("HTTP/1.1 408")
            .endsWith("the request body did not arrive completely within 10 s\n");
        assertThat(stalled2.response())
            .isEqualTo("the request body did not arrive completely within 10 s\n");
      }

      paused.member(0).resume();
      assertThat(held1.response()).contains("revision");
      assertThat(held2.response()).contains("revision");
    }
    awaitRelease();
  }

  @ParameterizedTest
  @EnumSource
  void releasesMemoryWhenAClientDisconnectsMidRequest(Version version) throws IOException {
    try (var cluster = CompanionCluster.builder().start()) {
      begin(cluster, version).close();

      awaitRelease();
    }
  }

  @ParameterizedTest
  @EnumSource
  @SuppressWarnings("try") // the connections only need to be open
  void aMemberThatIsKilledWhilePausedHoldsNoMemory(Version version) throws IOException {
    try (var cluster = CompanionCluster.builder().start();
        var watch = new RawClient(cluster.endpoints().get(0), version)) {
      watch.post("/v3/watch", "{'create_request':{'key':'YQ=='}}").awaitResponse();
      try (var put = begin(cluster, version)) {
        cluster.member(0).pause();

        cluster.member(0).kill();

        awaitRelease();
      }
    }
  }

  /** Returns when the member has begun to read the body. */
  private static RawClient begin(CompanionCluster cluster, Version version) throws IOException {
    long expected = MemoryBudget.OF_JVM.used() + BODY.length() / 2;
    var client = new RawClient(cluster.endpoints().get(0), version).begin(PUT, BODY);
    await().until(() -> MemoryBudget.OF_JVM.used() >= expected);
    return client;
  }

  private void awaitRelease() {
    await()
        .untilAsserted(
            () -> assertThat(MemoryBudget.OF_JVM.used()).isLessThanOrEqualTo(usedBefore));
  }
}
