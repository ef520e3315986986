package dev.rondo.etcd.integration.damage;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.cluster.maintenance.Alarm;
import dev.rondo.etcd.cluster.maintenance.AlarmType;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.WireMember;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.Nginx;
import dev.rondo.etcd.wire.AlarmRequest;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reads and caches while one member has a damaged value and etcd has raised the alarm. */
@Timeout(120)
class DamagedValueTest {
  private static final String PRICE = "the price is 100";
  private static final String DAMAGED_PRICE = "the price is 900";
  private static final KeyRange RANGE = KeyRange.prefix("price");

  private static EtcdMember damage(EtcdCluster cluster, EtcdMember member) throws IOException {
    cluster.etcdctl("put", "price", PRICE);
    member.awaitApplied();
    member.stop();
    String store = Files.readString(member.storeFile(), ISO_8859_1);
    Files.writeString(member.storeFile(), store.replace(PRICE, DAMAGED_PRICE), ISO_8859_1);
    member.restart();
    member.awaitApplied();
    return member;
  }

  private static EtcdCluster startCluster() {
    return EtcdBackend.processes().get(0).cluster().members(3).start();
  }

  private static void raiseAlarm(EtcdCluster cluster, long memberId) {
    try (WireMember leader = WireMember.of(cluster.awaitLeader().endpoint())) {
      var unused =
          leader
              .maintenance()
              .alarm(
                  AlarmRequest.newBuilder()
                      .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                      .setAlarm(dev.rondo.etcd.wire.AlarmType.CORRUPT)
                      .setMemberID(memberId)
                      .build());
    }
    cluster.members().forEach(EtcdMember::awaitApplied);
  }

  /** A rejected write makes the client ask for the alarms at once. */
  private static void awaitKnownAlarm(Etcd etcd) {
    await()
        .ignoreExceptions()
        .until(
            () -> !etcd.maintenance().knownAlarms().isEmpty() || etcd.kv().delete("none") == null);
  }

  private static String price(Etcd etcd) {
    return etcd.kv().get("price").orElseThrow().value().utf8();
  }

  private static String price(KeyCache cache) {
    return cache.get("price").orElseThrow().value().utf8();
  }

  private static void assertAlwaysIntact(Supplier<String> read) {
    assertThat(Stream.generate(read).limit(30)).containsOnly(PRICE);
  }

  private static void assertRefused(ThrowingCallable read) {
    assertThatThrownBy(read)
        .isInstanceOfSatisfying(
            EtcdException.class,
            e -> {
              assertThat(e.code()).isEqualTo(Code.CORRUPT);
              assertThat(e.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
            })
        .hasMessageContaining("replace the damaged member");
  }

  /** These versions find the damage themselves, but do not say which member has it. */
  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  void twoMembersMustAgreeIfTheAlarmIsForTheWholeCluster(String version) throws IOException {
    try (EtcdCluster cluster =
            EtcdBackend.ofVersion(version)
                .cluster()
                .members(3)
                .flag("--experimental-corrupt-check-time=1s")
                .start();
        Nginx nginx = Nginx.start(cluster);
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
        Etcd proxied = Etcd.builder().endpoints(nginx.endpoint()).build()) {
      damage(cluster, cluster.followers().get(0));
      awaitKnownAlarm(etcd);
      await().until(() -> AllConnected.of(etcd.connection()));
      List<Bytes> keys = List.of(Bytes.utf8("price"), Bytes.utf8("other"));

      assertAlwaysIntact(() -> price(etcd));
      assertAlwaysIntact(() -> etcd.kv().getAll(keys).values().iterator().next().value().utf8());
      assertAlwaysIntact(
          () -> etcd.kv().transact(txn -> txn.get("price").orElseThrow().value().utf8()));

      await()
          .ignoreExceptions()
          .until(() -> !price(proxied).isEmpty() && !proxied.maintenance().knownAlarms().isEmpty());
      assertAlwaysIntact(() -> price(proxied));
      try (Client jetcd =
          Client.builder().endpoints(cluster.endpoints().toArray(String[]::new)).build()) {
        ByteSequence key = ByteSequence.from("price", UTF_8);
        assertAlwaysIntact(
            () -> jetcd.getKVClient().get(key).join().getKvs().get(0).getValue().toString());
      }
    }
  }

  /** A damaged leader finds that a follower's data differs from its own. */
  @Test
  void theDamagedValueIsOutvotedIfTheAlarmIsForTheWrongMember() throws IOException {
    try (EtcdCluster cluster = startCluster();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      damage(cluster, cluster.member(0));
      raiseAlarm(cluster, cluster.member(1).id());
      awaitKnownAlarm(etcd);
      await().until(() -> AllConnected.of(etcd.connection()));

      assertAlwaysIntact(() -> price(etcd));
    }
  }

  @ParameterizedTest(name = "the alarm says which member: {0}")
  @ValueSource(booleans = {true, false})
  void aClientOfOnlyTheDamagedMemberRefusesUntilItReachesOthers(boolean isNamed)
      throws IOException {
    try (EtcdCluster cluster = startCluster()) {
      EtcdMember damaged = damage(cluster, cluster.followers().get(0));
      try (Etcd etcd = Etcd.builder().endpoints(damaged.endpoint()).build();
          KeyCache cache = etcd.kv().cache(RANGE)) {
        assertThat(price(cache)).isEqualTo(DAMAGED_PRICE);

        raiseAlarm(cluster, isNamed ? damaged.id() : 0);
        awaitKnownAlarm(etcd);

        assertRefused(() -> price(etcd));
        assertRefused(() -> price(cache));
        assertRefused(() -> etcd.kv().cache(RANGE));
        await().until(() -> cache.state() == CacheState.RELOADING);
        assertThat(etcd.kv().get("price", get -> get.serializable()).orElseThrow().value().utf8())
            .isEqualTo(DAMAGED_PRICE);
        assertThat(etcd.cluster().list()).hasSize(3);
        assertThat(etcd.cluster().checkQuorum(PATIENCE).hasQuorum()).isTrue();

        etcd.connection().replaceEndpoints(cluster.endpoints());

        assertThat(await().ignoreExceptions().until(() -> price(cache), any -> true))
            .isEqualTo(PRICE);
        assertAlwaysIntact(() -> price(etcd));
      }
    }
  }

  @Test
  void readsAndCachesRecoverOnceTheAlarmIsDisarmed() {
    try (EtcdCluster cluster = EtcdBackend.any().cluster().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
        KeyCache cache = etcd.kv().cache(RANGE)) {
      cache.awaitRevision(etcd.kv().put("price", PRICE).header().revision());
      raiseAlarm(cluster, cluster.member(0).id());
      awaitKnownAlarm(etcd);
      assertRefused(() -> price(cache));

      etcd.maintenance().disarm(new Alarm(MemberId.of(cluster.member(0).id()), AlarmType.CORRUPT));

      assertThat(price(etcd)).isEqualTo(PRICE);
      await()
          .until(
              () ->
                  cache.state() == CacheState.ACTIVE && etcd.maintenance().knownAlarms().isEmpty());
      assertThat(price(cache)).isEqualTo(PRICE);
    }
  }
}
