package dev.rondo.etcd.integration.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.companion.CompanionAuthRules;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.integration.login.AuthMatrix.Cell;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares who may make which request on the companion and on etcd 3.7. */
@Timeout(180)
class AuthRulesTest {
  @Test
  void theEtcd37RulesMatchRealEtcdAndTheDefaultRulesDifferOnlyInKnownMethods() {
    EtcdBackend backend = EtcdBackend.ofVersion("3.7");
    var newerRun = startMatrix(CompanionCluster.builder().authRules(CompanionAuthRules.ETCD_3_7));
    var olderRun = startMatrix(CompanionCluster.builder());

    Map<Cell, String> etcd;
    try (EtcdCluster cluster = backend.cluster().flag("--bcrypt-cost=4").start()) {
      etcd = AuthMatrix.at(cluster.endpoints().get(0));
    }
    Map<Cell, String> newer = newerRun.join();
    Map<Cell, String> older = olderRun.join();

    assertThat(etcd.size()).isGreaterThan(1000);
    assertThat(
            differing(etcd, newer)
                .map(cell -> cell + ": " + newer.get(cell) + ", not " + etcd.get(cell)))
        .isEmpty();
    List<Cell> plain = differing(etcd, older).filter(cell -> !cell.way().isBearer()).toList();
    assertThat(plain.stream().map(Cell::method).distinct())
        .containsExactlyInAnyOrder(
            "Compact",
            "LeaseGrant",
            "LeaseKeepAlive",
            "LeaseTimeToLive",
            "LeaseLeases",
            "LeaseRevoke",
            "MemberList",
            "Status",
            "Alarm",
            "MoveLeader",
            "Defragment",
            "Hash",
            "HashKV",
            "AuthStatus");
  }

  private static CompletableFuture<Map<Cell, String>> startMatrix(CompanionClusterBuilder builder) {
    return CompletableFuture.supplyAsync(() -> matrixOf(builder), task -> new Thread(task).start());
  }

  private static Map<Cell, String> matrixOf(CompanionClusterBuilder builder) {
    try (CompanionCluster cluster = builder.start()) {
      return AuthMatrix.at(cluster.endpoints().get(0));
    }
  }

  private static Stream<Cell> differing(Map<Cell, String> one, Map<Cell, String> other) {
    return one.keySet().stream().filter(cell -> !one.get(cell).equals(other.get(cell)));
  }

  @Test
  void aRestrictedRoleCanUseKeysAndLeasesUnderTheEtcd37RulesButCannotCompact() {
    try (CompanionCluster cluster =
            CompanionCluster.builder()
                .members(3)
                .authRules(CompanionAuthRules.ETCD_3_7)
                .user("shop", "secret", "orders/")
                .start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).user("shop", "secret").build();
        KeptLease lease = etcd.leases().keep(Duration.ofSeconds(6))) {
      etcd.kv().put("orders/17", "paid", put -> put.lease(lease.id()));
      AtomicInteger renewals = new AtomicInteger();
      lease.onRenewal(grant -> renewals.incrementAndGet());

      cluster.forgetTokens(); // renewals need a token now
      int before = renewals.get();

      await().until(() -> renewals.get() >= before + 2);
      assertThat(etcd.kv().get(KeyRange.prefix("orders/")).kvs()).hasSize(1);
      assertThatThrownBy(() -> etcd.kv().compact(Revision.of(1)))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.PERMISSION_DENIED));
    }
  }
}
