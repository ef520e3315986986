package dev.rondo.etcd.integration.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests calls that are given up just as they leave gRPC's queue. */
@Timeout(120)
class GivenUpCallsTest {
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void callsThatTheCallerTimesOutDoNotStayInFlight(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().flag("--max-concurrent-streams=16").start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      etcd.kv().put("key", "value");

      for (int round = 0; round < 40; round++) {
        IntStream.range(0, 200)
            .mapToObj(
                i ->
                    etcd.kv()
                        .async()
                        .get("key")
                        .orTimeout(1 + i % 20, TimeUnit.MILLISECONDS)
                        .exceptionally(givenUp -> Optional.empty()))
            .toList()
            .forEach(CompletableFuture::join);
      }

      await()
          .untilAsserted(
              () -> assertThat(etcd.connection().endpoints().get(0).inFlight()).isZero());
    }
  }
}
