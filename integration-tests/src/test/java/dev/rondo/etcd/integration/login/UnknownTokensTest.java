package dev.rondo.etcd.integration.login;

import static dev.rondo.etcd.integration.Guarded.ALICE;
import static dev.rondo.etcd.integration.Guarded.ALICE_PASSWORD;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests tokens that some members accept and others do not, or that end at a bad time. */
@Timeout(120)
class UnknownTokensTest {
  /** A token goes to all members after 1 s, and a login in the background follows within 5 s. */
  private static final Duration LATEST_LOGIN = Duration.ofSeconds(7);

  private final Guarded.Logins logins = new Guarded.Logins();
  private final List<CountedClient> clients = new ArrayList<>();
  @TempDir private Path folder;

  @AfterEach
  void closeClients() {
    clients.forEach(client -> client.etcd().close());
  }

  private Etcd alice(Guarded guarded) {
    return guarded.client().user(ALICE, ALICE_PASSWORD).grpc(logins.tuning()).build();
  }

  @Test
  void writesResumeAfterAnOutageInWhichTheTokenHasExpired() throws IOException {
    Duration ttl = Duration.ofSeconds(8);
    var builder =
        EtcdBackend.ofVersion("3.7")
            .cluster()
            .members(3)
            .proxied()
            .flag(JwtKey.in(folder).flag(ttl));
    try (Guarded guarded = Guarded.start(builder);
        Etcd alice = alice(guarded)) {
      EtcdMember survivor = guarded.cluster.followers().get(0);
      var others =
          guarded.cluster.members().stream().filter(other -> !other.equals(survivor)).toList();
      alice.kv().put("a/key", "before");
      others.forEach(EtcdMember::kill);
      await().until(() -> survivor.metrics().contains("etcd_server_has_leader 0"));
      survivor.proxy().cut(); // the client learns anew that there is no leader
      Sleep.of(ttl);

      others.forEach(EtcdMember::restart);
      guarded.cluster.awaitHealthy(PATIENCE);

      assertThat(logins.count()).as("logins of the idle client").isOne();
      assertThat(alice.kv().async().put("a/key", "after")).succeedsWithin(PATIENCE);
    }
  }

  /** A refusal on a connection that is newer than the token looks like a restart. */
  @Test
  void loginsDoNotLoopInAMixedVersionCluster() {
    EtcdBackend next = EtcdBackend.ofVersion("3.5");
    try (Guarded guarded = Guarded.start(EtcdBackend.ofVersion("3.4").cluster().members(3))) {
      EtcdMember upgraded = guarded.cluster.followers().get(0);

      upgraded.restartAs(next);
      upgraded.awaitApplied();
      addClient(guarded.cluster.endpoints()); // its first call logs in
      addClientForEachIssuer(guarded);

      assertLoginsSettleAt(List.of(1, 2, 2, 2));
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void oneLoginSufficesWhileTheJwtSigningKeyIsRotated(EtcdBackend backend) throws IOException {
    JwtKey key = JwtKey.in(folder);
    try (Guarded guarded =
        Guarded.start(backend.cluster().members(3).flag(key.flag(Duration.ofMinutes(5))))) {
      EtcdMember restarted = guarded.cluster.followers().get(0);

      key.replace();
      restarted.restart();
      restarted.awaitApplied();
      addClientForEachIssuer(guarded);

      assertLoginsSettleAt(List.of(1, 1, 1));
    }
  }

  /** Has a client log in at each member, and then connect to the others. */
  private void addClientForEachIssuer(Guarded guarded) {
    for (String issuer : guarded.cluster.endpoints()) {
      Etcd alice = addClient(List.of(issuer));
      alice.kv().put("a/key", "value");
      alice.connection().replaceEndpoints(guarded.cluster.endpoints());
      await().until(() -> AllConnected.of(alice.connection()));
    }
  }

  private Etcd addClient(List<String> endpoints) {
    var counted = new Guarded.Logins();
    Etcd alice =
        Etcd.builder()
            .endpoints(endpoints)
            .user(ALICE, ALICE_PASSWORD)
            .liveness(PATIENCE, PATIENCE)
            .grpc(counted.tuning())
            .build();
    clients.add(new CountedClient(alice, counted));
    await().until(() -> AllConnected.of(alice.connection()));
    return alice;
  }

  /** Uses all clients until no further login can be due. A call that fails ends the test. */
  private void assertLoginsSettleAt(List<Integer> expected) {
    await("the logins of each client")
        .during(LATEST_LOGIN)
        .until(
            () -> {
              clients.forEach(CountedClient::use);
              return clients.stream().map(client -> client.logins().count()).toList();
            },
            expected::equals);
  }

  private record CountedClient(Etcd etcd, Guarded.Logins logins) {
    void use() {
      etcd.kv().watch(KeyRange.prefix("a/"), batch -> {}).close();
      etcd.kv().put("a/key", "value");
      assertThat(etcd.kv().get("a/key")).isPresent();
    }
  }

  @Test
  void aTokenThatWasJustIssuedIsRetriedAtAMemberThatLagsBehind() {
    try (Guarded guarded =
        Guarded.start(EtcdBackend.ofVersion("3.5").cluster().members(3).partitionable())) {
      EtcdMember leader = guarded.cluster.leader();
      EtcdMember behind = guarded.cluster.followers().get(0);
      guarded.cluster.link(leader, behind).delay(Duration.ofMillis(300));

      for (int i = 0; i < 3; i++) {
        try (Etcd alice =
            Etcd.builder()
                .endpoints(behind.endpoint())
                .token(Guarded.aliceToken(leader))
                .liveness(PATIENCE, PATIENCE)
                .build()) {
          var put = alice.kv().async().put("a/key", "value");
          var watch = alice.kv().async().watch(KeyRange.prefix("a/"), batch -> {});

          assertThat(put).succeedsWithin(PATIENCE);
          assertThat(watch).succeedsWithin(PATIENCE);
        }
      }
    }
  }
}
