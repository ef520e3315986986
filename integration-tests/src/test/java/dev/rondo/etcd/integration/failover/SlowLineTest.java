package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests large responses and requests on connections that need many seconds for them. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(300)
@FullRun.Scenarios
class SlowLineTest {
  private static final int MEGABYTE = 1_000_000;

  private static final int MEGABIT = MEGABYTE / 8;
  private static final long BYTES_PER_SECOND = Lengths.of(4 * MEGABIT, MEGABIT);

  @Parameter EtcdBackend backend;

  @AutoClose private final Certificates certificates = Certificates.create();
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();

  @Test
  void whatTakesLongToArriveArrivesAndNoMemberIsTakenForSilent() {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().start()) {
      write(cluster);
      overSlowLines(cluster);
    }
  }

  /** The rest of the responses fills each line for six seconds, and gRPC drops it unseen. */
  @ParameterizedTest(name = "over TLS: {0}")
  @ValueSource(booleans = {false, true})
  void aWriteSucceedsBehindResponsesThatWereGivenUp(boolean hasTls) {
    EtcdClusterBuilder members = backend.cluster().members(3).proxied();
    ConnectionBuilder<Etcd> builder = patientClient();
    if (hasTls) {
      members.tls(certificates);
      builder.tls(Tls.builder().trust(certificates.ca()).build());
    }
    try (EtcdCluster cluster = members.start();
        Etcd client = builder.endpoints(cluster.endpoints()).build()) {
      client.kv().put(Bytes.utf8("large"), Bytes.of(new byte[MEGABYTE]));
      slowDown(cluster, client, MEGABIT);
      KvClient hasty = client.kv().with(call -> call.timeout(Duration.ofSeconds(2)));
      var reads = Stream.generate(() -> hasty.async().get("large")).limit(3).toList();
      await().until(() -> reads.stream().allMatch(CompletableFuture::isCompletedExceptionally));

      client.kv().put("small", "value");

      assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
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
    try (Etcd client = patientClient().endpoints(cluster.endpoints()).build()) {
      KvClient kv = client.kv();
      slowDown(cluster, client, BYTES_PER_SECOND);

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

  private ConnectionBuilder<Etcd> patientClient() {
    return Etcd.builder().calls(call -> call.timeout(Duration.ofMinutes(2))).listener(events::add);
  }

  private void slowDown(EtcdCluster cluster, Etcd client, long bytesPerSecond) {
    await().until(() -> AllConnected.of(client.connection()));
    events.clear();
    cluster.members().forEach(member -> member.proxy().limit(bytesPerSecond));
  }
}
