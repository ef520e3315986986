package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PROXIED;
import static dev.rondo.etcd.integration.rig.ClusterTrait.TLS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests large responses and requests on connections that need many seconds for them. */
@WithFaultRig
@Timeout(300)
@FullRun.Scenarios
class SlowNetworkTest {
  private static final int MEGABYTE = 1_000_000;

  private static final int MEGABIT = MEGABYTE / 8;
  private static final long BYTES_PER_SECOND = Lengths.of(4 * MEGABIT, MEGABIT);

  @Parameter @AutoClose FaultRig rig;

  /** The rest of the responses fills each line for six seconds, and gRPC drops it unseen. */
  @ParameterizedTest(name = "over TLS: {0}")
  @ValueSource(booleans = {false, true})
  void aWriteSucceedsWhileResponsesToTimedOutReadsSaturateTheLink(boolean hasTls) {
    if (hasTls) {
      rig.start(PROXIED, TLS);
    } else {
      rig.start(PROXIED);
    }
    Etcd client = patientClient();
    client.kv().put(Bytes.utf8("large"), Bytes.of(new byte[MEGABYTE]));
    slowDown(client, MEGABIT);
    KvClient hasty = client.kv().with(call -> call.timeout(Duration.ofSeconds(2)));
    var reads = Stream.generate(() -> hasty.async().get("large")).limit(3).toList();
    await().until(() -> reads.stream().allMatch(CompletableFuture::isCompletedExceptionally));

    client.kv().put("small", "value");

    assertThat(rig.events()).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
  }

  @Test
  void slowLargeTransfersCompleteWithoutDisconnectsOrRetries() {
    rig.start(PROXIED);
    try (Etcd writer = rig.connect()) {
      for (int i = 0; i < 5; i++) {
        writer.kv().put(Bytes.utf8("large/" + i), Bytes.of(new byte[MEGABYTE]));
      }
    }

    Etcd client = patientClient();
    KvClient kv = client.kv();
    slowDown(client, BYTES_PER_SECOND);

    CompletableFuture<RangeResult> read = kv.async().get(KeyRange.prefix("large/"));
    CompletableFuture<PutResult> write =
        kv.async().put(Bytes.utf8("written"), Bytes.of(new byte[MEGABYTE]));
    while (!read.isDone() || !write.isDone()) {
      kv.put("small", "value");
      assertThat(kv.get("small")).isPresent();
    }

    assertThat(read.join().kvs()).hasSize(5);
    assertThat(write).isCompleted();
    assertThat(rig.events())
        .noneMatch(
            event ->
                event instanceof ConnectionEvent.Disconnected
                    || event instanceof ConnectionEvent.Retried);
  }

  private Etcd patientClient() {
    return rig.connect(builder -> builder.calls(call -> call.timeout(Duration.ofMinutes(2))));
  }

  private void slowDown(Etcd client, long bytesPerSecond) {
    FaultRig.awaitConnected(client);
    rig.events().clear();
    rig.cluster().members().forEach(member -> member.proxy().limit(bytesPerSecond));
  }
}
