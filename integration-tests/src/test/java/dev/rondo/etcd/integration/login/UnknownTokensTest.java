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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests tokens that some members accept and others do not, or that end at a bad time. */
@Timeout(120)
class UnknownTokensTest {
  private final Guarded.Logins logins = new Guarded.Logins();
  @TempDir private Path folder;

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

  @Test
  void oneLoginSufficesInTheMiddleOfAnUpgrade() {
    EtcdBackend next = EtcdBackend.ofVersion("3.5");
    try (Guarded guarded = Guarded.start(EtcdBackend.ofVersion("3.4").cluster().members(3))) {
      EtcdMember upgraded = guarded.cluster.followers().get(0);

      upgraded.restartAs(next);
      upgraded.awaitApplied();

      assertEachClientLogsInOnce(guarded);
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void oneLoginSufficesWhileTheKeyOfTokensIsReplaced(EtcdBackend backend) throws IOException {
    JwtKey key = JwtKey.in(folder);
    try (Guarded guarded =
        Guarded.start(backend.cluster().members(3).flag(key.flag(Duration.ofMinutes(5))))) {
      EtcdMember restarted = guarded.cluster.followers().get(0);

      key.replace();
      restarted.restart();
      restarted.awaitApplied();

      assertEachClientLogsInOnce(guarded);
    }
  }

  /** Has a client log in at each member, and then use all of them. */
  private void assertEachClientLogsInOnce(Guarded guarded) {
    for (String issuer : guarded.cluster.endpoints()) {
      int before = logins.count();
      try (Etcd alice =
          Etcd.builder()
              .endpoints(issuer)
              .user(ALICE, ALICE_PASSWORD)
              .liveness(PATIENCE, PATIENCE)
              .grpc(logins.tuning())
              .build()) {
        alice.kv().put("a/key", "value");
        alice.connection().replaceEndpoints(guarded.cluster.endpoints());
        await().until(() -> AllConnected.of(alice.connection()));
        Sleep.of(Duration.ofSeconds(1)); // the age at which the token goes to all members

        for (int i = 0; i < 10; i++) {
          alice.kv().watch(KeyRange.prefix("a/"), batch -> {}).close();
          alice.kv().put("a/key", "value");
          assertThat(alice.kv().get("a/key")).isPresent();
        }
      }
      assertThat(logins.count() - before).as("logins with a token of " + issuer).isOne();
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
