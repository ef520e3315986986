package dev.rondo.etcd.integration.damage;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the client takes ordinary faults neither for a restore nor for damaged data. */
@Timeout(180)
class NoRestoreTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();

  static Stream<EtcdBackend> backends() {
    return Stream.concat(EtcdBackend.partitionable().stream(), Stream.of(EtcdBackend.companion()))
        .distinct();
  }

  @ParameterizedTest
  @MethodSource("backends")
  void restartsCrashesAndLagAreNoRestore(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().members(3).partitionable().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).listener(events::add).build()) {
      EtcdMember lagging = cluster.followers().get(0);
      work(etcd);
      lagging.isolate();
      work(etcd);
      lagging.heal();

      for (EtcdMember member : cluster.members()) {
        member.stop();
        member.restart();
        work(etcd);
      }
      cluster.members().forEach(EtcdMember::kill);
      CompletableFuture.allOf(
              cluster.members().stream()
                  .map(
                      member ->
                          CompletableFuture.runAsync(
                              member::restart, task -> new Thread(task).start()))
                  .toArray(CompletableFuture[]::new))
          .join();
      work(etcd);

      assertThat(events).noneMatch(ConnectionEvent.StoreReplaced.class::isInstance);
      assertThat(log.text()).doesNotContain("differs from");
    }
  }

  /** etcd answers a transaction without operations from the member's local data. */
  @Test
  void aComparisonAtALaggingMemberIsNoSignOfDamage() {
    try (EtcdCluster cluster =
            EtcdBackend.partitionable().get(0).cluster().members(3).partitionable().start();
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .policy(PickPolicy.LEADER_FOR_WRITES)
                .listener(events::add)
                .build();
        Client jetcd =
            Client.builder().endpoints(cluster.endpoints().toArray(String[]::new)).build()) {
      ByteSequence key = ByteSequence.from("key", StandardCharsets.UTF_8);
      await().until(() -> AllConnected.of(etcd.connection()));
      cluster.followers().get(0).delayPeers(Duration.ofMillis(50));

      for (int i = 0; i < 30; i++) {
        etcd.kv().put("key", "");
        etcd.kv().txn(Txn.when(Compare.version("key").isEqualTo(0)));
        jetcd.getKVClient().put(key, key).join();
        jetcd
            .getKVClient()
            .txn()
            .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(0)))
            .commit()
            .join();
      }

      assertThat(events).noneMatch(ConnectionEvent.StoreReplaced.class::isInstance);
      assertThat(log.text()).doesNotContain("differs from");
    }
  }

  /** Makes the Raft log grow, and reads from all members that can serve. */
  private static void work(Etcd etcd) {
    await().until(() -> AllConnected.of(etcd.connection()));
    var kv = etcd.kv().async().with(call -> call.timeout(PATIENCE).idempotent(true));
    IntStream.range(0, 200)
        .mapToObj(i -> kv.put("key" + i, "").thenCompose(put -> kv.get("key" + i)))
        .toList()
        .forEach(read -> assertThat(read.join()).isPresent());
  }
}
