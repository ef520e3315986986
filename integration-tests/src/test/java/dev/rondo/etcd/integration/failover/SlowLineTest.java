package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests large responses and requests on connections that need many seconds for them. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(300)
@FullRun.Scenarios
class SlowLineTest {
  private static final int MEGABYTE = 1_000_000;

  /** 4 Mbit/s; in full, 1 Mbit/s. */
  private static final long BYTES_PER_SECOND = Lengths.of(500_000, 125_000);

  @Parameter EtcdBackend backend;

  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();

  @Test
  void whatTakesLongToArriveArrivesAndNoMemberIsTakenForSilent() {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().start()) {
      write(cluster);
      overSlowLines(cluster);
    }
  }

  private static void write(EtcdCluster cluster) {
    try (Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      for (int i = 0; i < 5; i++) {
        client.kv().put(Bytes.utf8("large/" + i), Bytes.of(new byte[MEGABYTE]));
      }
    }
  }

  private void overSlowLines(EtcdCluster cluster) {
    try (Etcd client =
        Etcd.builder()
            .endpoints(cluster.endpoints())
            .calls(call -> call.timeout(Duration.ofMinutes(2)))
            .listener(events::add)
            .build()) {
      KvClient kv = client.kv();
      await().until(() -> AllConnected.of(client.connection()));
      events.clear();
      cluster.members().stream()
          .map(EtcdMember::proxy)
          .forEach(bridge -> bridge.limit(BYTES_PER_SECOND));

      CompletableFuture<RangeResult> read = kv.async().get(KeyRange.prefix("large/"));
      CompletableFuture<PutResult> write =
          kv.async().put(Bytes.utf8("written"), Bytes.of(new byte[MEGABYTE]));
      while (!read.isDone() || !write.isDone()) {
        kv.put("small", "value");
        assertThat(kv.get("small")).isPresent();
      }

      assertThat(read.join().kvs()).hasSize(5);
      assertThat(write).isCompleted();
      assertThat(events)
          .noneMatch(
              event ->
                  event instanceof ConnectionEvent.Disconnected
                      || event instanceof ConnectionEvent.Retried);
    }
  }
}
