package dev.rondo.etcd.integration.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.WireMember;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.Nginx;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member that lacks a write which the other members have, without any alarm. */
@Timeout(120)
class DivergedMemberTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final EtcdCluster cluster =
      EtcdBackend.ofVersions("before 3.7", version -> !version.isAtLeast(3, 7))
          .get(0)
          .cluster()
          .members(3)
          .start();
  private final EtcdMember diverged = cluster.followers().get(0);
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();

  @BeforeEach
  void createTheOrder() {
    cluster.etcdctl("put", "order", "new");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** The member that gets this transaction rejects it for its get, but the others apply it. */
  private void payAtAllMembersButOne() {
    payAtAllMembersBut(diverged);
  }

  private static void payAtAllMembersBut(EtcdMember omitted) {
    var future = WireMember.get("order").toBuilder().setRevision(1_000);
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(WireMember.put("order", "paid")))
            .addSuccess(RequestOp.newBuilder().setRequestRange(future))
            .build();
    try (WireMember member = WireMember.of(omitted.endpoint())) {
      assertThatThrownBy(() -> member.kv().txn(txn)).hasMessageContaining("future revision");
    }
  }

  private ConnectionBuilder<Etcd> client() {
    return Etcd.builder().endpoints(cluster.endpoints()).listener(events::add);
  }

  private void assertThatReadsNeverGoBack(Supplier<String> read) {
    payAtAllMembersButOne();
    await().until(() -> read.get().equals("paid"));

    assertThat(Stream.generate(read).limit(60)).containsOnly("paid");
    assertThat(events).noneMatch(ConnectionEvent.StoreReplaced.class::isInstance);
  }

  private static String order(Etcd etcd) {
    return etcd.kv().get("order").orElseThrow().value().utf8();
  }

  @Test
  void getsNeverGoBackAndTheMemberIsReported() {
    try (Etcd etcd = client().policy(PickPolicy.ROUND_ROBIN).build()) {
      await().until(() -> AllConnected.of(etcd.connection()));

      assertThatReadsNeverGoBack(() -> order(etcd));

      MemberId id = MemberId.of(diverged.id());
      assertThat(log.text()).containsOnlyOnce("the data of member " + id + " differs");
      await()
          .untilAsserted(
              () ->
                  assertThat(etcd.connection().members())
                      .filteredOn(member -> member.verdict().name().equals("CORRUPT"))
                      .extracting(member -> member.id().orElseThrow())
                      .containsExactly(id));
    }
  }

  @Test
  void theMajorityWinsIfOneMemberIsAhead() {
    EtcdMember ahead = cluster.followers().get(1);
    try (Etcd etcd = client().build()) {
      await().until(() -> AllConnected.of(etcd.connection()));
      payAtAllMembersBut(diverged);
      payAtAllMembersBut(cluster.leader());

      await()
          .untilAsserted(
              () -> {
                order(etcd);
                assertThat(etcd.connection().members())
                    .filteredOn(member -> member.verdict().name().equals("CORRUPT"))
                    .extracting(member -> member.id().orElseThrow())
                    .containsExactly(MemberId.of(ahead.id()));
              });

      for (int i = 0; i < 20; i++) {
        etcd.kv().put("key", "");
        assertThat(etcd.kv().get("order").orElseThrow().version()).isEqualTo(2);
      }
    }
  }

  @Test
  void batchedGetsNeverGoBack() {
    try (Etcd etcd = client().batching().build()) {
      List<Bytes> keys = List.of(Bytes.utf8("order"), Bytes.utf8("other"));

      assertThatReadsNeverGoBack(
          () -> etcd.kv().getAll(keys).values().iterator().next().value().utf8());
    }
  }

  @Test
  void theReadsOfTransactNeverGoBack() {
    try (Etcd etcd = client().build()) {
      assertThatReadsNeverGoBack(
          () -> etcd.kv().transact(txn -> txn.get("order").orElseThrow().value().utf8()));
    }
  }

  @Test
  void getsNeverGoBackBehindAnL7LoadBalancer() {
    try (Nginx nginx = Nginx.start(cluster);
        Etcd etcd = Etcd.builder().endpoints(nginx.endpoint()).listener(events::add).build()) {
      await()
          .until(
              () ->
                  order(etcd).equals("new")
                      && etcd.connection().endpoints().get(0).balancesRequests());

      assertThatReadsNeverGoBack(() -> order(etcd));
    }
  }

  @Test
  void theGetsOfTheBridgeNeverGoBack() {
    try (Client jetcd =
        Client.builder().endpoints(cluster.endpoints().toArray(String[]::new)).build()) {
      ByteSequence key = ByteSequence.from("order", StandardCharsets.UTF_8);

      assertThatReadsNeverGoBack(
          () -> jetcd.getKVClient().get(key).join().getKvs().get(0).getValue().toString());
    }
  }

  @Test
  void aCacheThatTheDivergedMemberServedIsReloaded() {
    try (Etcd etcd = Etcd.builder().endpoints(diverged.endpoint()).build();
        KeyCache cache = etcd.kv().cache(KeyRange.key("order"))) {
      etcd.connection().replaceEndpoints(cluster.endpoints());
      await().until(() -> AllConnected.of(etcd.connection()));

      assertThatReadsNeverGoBack(() -> order(etcd));

      await().until(() -> cache.get("order").orElseThrow().value().utf8().equals("paid"));
    }
  }

  @Test
  void aSnapshotOfTheDivergedMemberDoesNotReplaceAGoodBackup(@TempDir Path folder) {
    try (Etcd etcd = client().build()) {
      await().until(() -> AllConnected.of(etcd.connection()));
      payAtAllMembersButOne();
      await().until(() -> order(etcd).equals("paid"));
      Path file = folder.resolve("backup.db");
      etcd.maintenance().snapshotOfMember(MemberId.of(cluster.leader().id()), file);

      assertThatThrownBy(
              () -> etcd.maintenance().snapshotOfMember(MemberId.of(diverged.id()), file))
          .isInstanceOf(EtcdException.class);
    }
  }

  @Test
  void aWriteThatTheDivergedMemberAnswersFromOlderDataHasAnUnknownOutcome() {
    try (Etcd etcd = client().policy(PickPolicy.ROUND_ROBIN).build()) {
      await().until(() -> AllConnected.of(etcd.connection()));
      payAtAllMembersButOne();
      await().until(() -> order(etcd).equals("paid"));

      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 3; i++) {
                  etcd.kv().delete("absent");
                }
              })
          .isInstanceOfSatisfying(
              OutcomeUnknownException.class, e -> assertThat(e.code()).isEqualTo(Code.DATA_LOSS));
    }
  }
}
