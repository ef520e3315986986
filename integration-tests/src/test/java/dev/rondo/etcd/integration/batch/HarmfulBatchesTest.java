package dev.rondo.etcd.integration.batch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that the client sends no batches that would stall or crash some versions of etcd. */
class HarmfulBatchesTest {
  private final RequestCounter txns = RequestCounter.ofMessages(TxnRequest.class::isInstance);
  private final GrpcTuning counting = GrpcTuning.builder().interceptor(txns).build();

  private static Map<String, String> entries(String prefix, int count) {
    return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> prefix + i, i -> ""));
  }

  /** For each put, etcd checks the user's permission for all keys of the lease. */
  @Test
  @FullRun.Scenarios
  void putAllUsesSmallBatchesForALeaseWithManyKeys() {

    try (Guarded guarded = Guarded.start(EtcdBackend.ofVersion("3.7"));
        Etcd root = guarded.root();
        Etcd alice =
            guarded.client().user(Guarded.ALICE, Guarded.ALICE_PASSWORD).grpc(counting).build()) {
      LeaseId lease = root.leases().grant(Duration.ofMinutes(10)).id();
      root.kv().putAll(entries("a/old/", 10_000), put -> put.lease(lease));

      long written = alice.kv().putAll(entries("a/new/", 128), put -> put.lease(lease)).count();

      assertThat(written).isEqualTo(128);
      assertThat(txns.messages())
          .map(txn -> ((TxnRequest) txn).getSuccessCount())
          .isNotEmpty()
          .allMatch(puts -> puts < 64);
    }
  }

  /** The end of a client, a timeout or a hedged read would cancel the transaction. */
  @Test
  void getsAreNotBatchedOnEtcdVersionsThatCrashOnACancelledTransaction() {
    Map<String, String> entries = entries("k", 100);
    try (EtcdCluster cluster = EtcdBackend.ofVersion("3.5.4").cluster().start()) {
      try (Etcd writer = Etcd.builder().endpoints(cluster.endpoints()).build()) {
        writer.kv().putAll(entries);
      }

      try (Etcd etcd =
          Etcd.builder().endpoints(cluster.endpoints()).batching().grpc(counting).build()) {
        assertThat(etcd.kv().getAll(entries.keySet())).hasSameSizeAs(entries);
        var gets = entries.keySet().stream().map(etcd.kv().async()::get).toList();
        assertThat(gets).allMatch(get -> get.join().isPresent());
      }

      assertThat(txns.count()).isZero();
    }
  }
}
