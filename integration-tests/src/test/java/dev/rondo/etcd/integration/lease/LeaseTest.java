package dev.rondo.etcd.integration.lease;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.integration.Renewals;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseGrant;
import dev.rondo.etcd.lease.LeaseLoss;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests leases that are kept, and leases that are lost. */
class LeaseTest {
  /** A renewal finds a revocation within five seconds, and may be four seconds late. */
  private static final Duration TTL = ofSeconds(9);

  @RegisterExtension private final CapturedLog log = new CapturedLog();

  static List<EtcdBackend> backends() {
    return EtcdBackend.all();
  }

  private static Connection connect(EtcdCluster cluster) {
    return Connection.builder().endpoints(cluster.endpoints()).build();
  }

  private static Code code(Runnable call) {
    return catchThrowableOfType(EtcdException.class, call::run).code();
  }

  @ParameterizedTest
  @MethodSource("backends")
  @Measured
  void grantsInspectsRenewsAndRevokesALease(EtcdBackend backend) {
    try (var cluster = backend.cluster().start();
        var connection = connect(cluster)) {
      var leases = LeaseClient.over(connection);
      var kv = KvClient.over(connection);

      var grant = leases.grant(ofSeconds(60));
      kv.put("key", "value", put -> put.lease(grant.id()));
      var found = leases.timeToLiveWithKeys(grant.id()).orElseThrow();

      assertThat(grant.ttl()).isEqualTo(ofSeconds(60));
      assertThat(found.granted()).isEqualTo(ofSeconds(60));
      assertThat(found.remaining())
          .isBetween(ofSeconds(60).minus(Timed.limit(ofSeconds(10))), ofSeconds(60));
      assertThat(found.keys()).containsExactly(Bytes.utf8("key"));
      assertThat(leases.timeToLive(grant.id()).orElseThrow().keys()).isEmpty();
      assertThat(leases.list()).containsExactly(grant.id());
      assertThat(leases.keepAliveOnce(grant.id()).ttl()).isEqualTo(ofSeconds(60));
      assertThat(code(() -> leases.grant(ofSeconds(5), grant.id()))).isEqualTo(Code.LEASE_EXIST);

      leases.revoke(grant.id());

      assertThat(kv.get("key")).isEmpty();
      assertThat(leases.list()).isEmpty();
      assertThat(leases.timeToLive(grant.id())).isEmpty();
      assertThat(code(() -> leases.revoke(grant.id()))).isEqualTo(Code.LEASE_NOT_FOUND);
      assertThat(code(() -> leases.keepAliveOnce(grant.id()))).isEqualTo(Code.LEASE_NOT_FOUND);
      assertThat(code(() -> leases.keep(grant.id()))).isEqualTo(Code.LEASE_NOT_FOUND);
      assertThat(leases.grant(Duration.ofHours(2_500_000), LeaseId.of(-7)).ttl())
          .isEqualTo(Duration.ofHours(2_500_000));
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  @FullRun.Scenarios
  void keepsAThousandLeasesThroughTheLossOfTheLeader(EtcdBackend backend) {
    try (var cluster = backend.cluster().members(3).start();
        var connection = connect(cluster)) {
      // A follower may get the renewals, and forwards them one by one. That may take two seconds.
      var ttl = ofSeconds(12);
      var changes = new CopyOnWriteArrayList<LeaseState>();
      var leases = LeaseClient.over(connection);
      var grants = joinAll(IntStream.range(0, 1000).mapToObj(i -> leases.async().grant(ttl)));
      // Granting may take seconds. This renews all, so none is close to risk at the election.
      var kept = joinAll(grants.stream().map(grant -> leases.async().keep(grant.id())));
      kept.forEach(lease -> lease.onStateChange(status -> changes.add(status.state())));

      cluster.leader().kill();

      await().during(ofSeconds(9)).untilAsserted(() -> assertThat(changes).isEmpty());
      assertThat(leases.list()).hasSize(1000);
      kept.forEach(KeptLease::release);
    }
  }

  /** Starts all calls, and then waits for them. */
  private static <T> List<T> joinAll(Stream<CompletableFuture<T>> calls) {
    return calls.toList().stream().map(CompletableFuture::join).toList();
  }

  @ParameterizedTest
  @MethodSource("backends")
  @Timeout(120)
  void aRenewalListenerReceivesTheLatestRenewalAndEachLaterOne(EtcdBackend backend)
      throws InterruptedException {
    try (var cluster = backend.cluster().start();
        var connection = connect(cluster)) {
      var leases = LeaseClient.over(connection);
      var grant = leases.grant(Duration.ofHours(1));
      var renewals = new LinkedBlockingQueue<LeaseGrant>();

      leases.keep(grant.id()).onRenewal(renewals::add);
      assertThat(renewals.take()).isEqualTo(grant);
      var written = KvClient.over(connection).put("key", "value").header();
      leases.keep(grant.id()); // renews it for both handles
      assertThat(renewals.take()).isEqualTo(new LeaseGrant(written, grant.id(), grant.ttl()));

      var healing = leases.selfHealing(grant.ttl());
      var granted = new LeaseGrant(written, healing.id(), grant.ttl());
      healing.onRenewal(renewals::add);
      assertThat(renewals.take()).isEqualTo(granted);
      leases.revoke(healing.id());
      healing.bind("bound", "value"); // finds that it is lost
      assertThat(renewals.take()).as("granted again").isEqualTo(granted);
      healing.onRenewal(renewals::add);
      assertThat(renewals.take()).as("for the second listener").isEqualTo(granted);
      assertThat(renewals).isEmpty();
    }
  }

  @Measured
  @ParameterizedTest
  @MethodSource("backends")
  void detectsAnExternalRevocationAndKeepsRenewingOtherLeases(EtcdBackend backend) {
    try (var cluster = backend.cluster().start();
        var connection = connect(cluster)) {
      var leases = LeaseClient.over(connection);
      var lease = leases.keep(TTL);
      var other = leases.keep(TTL);

      leases.revoke(lease.id());

      var loss = lease.whenLost().orTimeout(PATIENCE.toSeconds(), SECONDS).join();
      assertThat(loss).isEqualTo(new LeaseLoss(lease.id(), LeaseLoss.Reason.REVOKED));
      Timed.check(() -> assertThat(other.status().state()).isEqualTo(LeaseState.ACTIVE));
      Renewals.awaitConfirmed(other);
      other.close();
      assertThat(leases.list()).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void reportsAtRiskThenExpiredUnconfirmedThenLostAcrossALongOutage(EtcdBackend backend) {
    try (var cluster = backend.cluster().proxied().start();
        var connection = connect(cluster);
        var past = Connection.builder().endpoints(cluster.member(0).directEndpoint()).build()) {
      var changes = new CopyOnWriteArrayList<LeaseState>();
      var lease = LeaseClient.over(connection).keep(ofSeconds(6));
      lease.onStateChange(status -> changes.add(status.state()));

      cluster.member(0).proxy().refuse();
      await().until(() -> lease.status().state() == LeaseState.EXPIRED_UNCONFIRMED);
      await().until(() -> !LeaseClient.over(past).list().contains(lease.id()));
      cluster.member(0).proxy().heal();

      await().until(() -> lease.whenLost().isDone());
      assertThat(lease.whenLost().join().reason()).isEqualTo(LeaseLoss.Reason.EXPIRED);
      assertThat(changes)
          .containsExactly(LeaseState.AT_RISK, LeaseState.EXPIRED_UNCONFIRMED, LeaseState.LOST);
    }
  }

  @ParameterizedTest
  @MethodSource("backends")
  void nothingIsGrantedOrRenewedOnceTheConnectionIsClosed(EtcdBackend backend) {
    try (var cluster = backend.cluster().start()) {
      var connection = connect(cluster);
      var leases = LeaseClient.over(connection);
      var lease = leases.keep(ofSeconds(5));

      connection.close();

      assertThat(lease.status().state()).isEqualTo(LeaseState.CLOSED);
      assertThat(code(() -> leases.grant(ofSeconds(5)))).isEqualTo(Code.CLOSED);
      assertThat(code(() -> leases.keep(ofSeconds(5)))).isEqualTo(Code.CLOSED);
      assertThat(code(() -> leases.keepAliveOnce(lease.id()))).isEqualTo(Code.CLOSED);
      assertThat(code(() -> leases.revoke(lease.id()))).isEqualTo(Code.CLOSED);
      assertThat(code(() -> leases.keep(ofSeconds(5)))).isEqualTo(Code.CLOSED);
      assertThat(code(() -> leases.selfHealing(ofSeconds(5)))).isEqualTo(Code.CLOSED);
    }
  }

  @Test
  void renewalsContinueWhileAListenerBlocks() throws InterruptedException {
    try (var cluster = EtcdBackend.any().cluster().proxied().start();
        var connection = connect(cluster)) {
      var leases = LeaseClient.over(connection);
      var lease = leases.keep(ofSeconds(18)); // at risk with six seconds left to reconnect
      var blocked = new CountDownLatch(1);
      var release = new CountDownLatch(1);
      lease.onStateChange(
          status -> {
            blocked.countDown();
            awaitUninterruptibly(release);
          });
      cluster.member(0).proxy().refuse();
      blocked.await();
      cluster.member(0).proxy().heal();

      Renewals.awaitAtEtcd(leases, lease.id());

      release.countDown();
      lease.close();
    }
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @ParameterizedTest
  @MethodSource("backends")
  void aSelfHealingLeaseIsRestoredWithTheSameIdAndItsKeys(EtcdBackend backend) {
    try (var cluster = backend.cluster().start();
        var connection = connect(cluster);
        var lease = LeaseClient.over(connection).selfHealing(TTL)) {
      var leases = LeaseClient.over(connection);
      var kv = KvClient.over(connection);
      kv.put("a", "written before");
      lease.bind("a", "1");
      lease.bind("b", "2");
      lease.bind("b", "3");
      lease.bind("c", "4");
      assertThat(kv.get("a").orElseThrow().lease()).isEqualTo(lease.id());

      leases.revoke(lease.id());
      kv.put("c", "of somebody else");
      await().until(() -> lease.restorations() == 1);

      await()
          .untilAsserted(
              () ->
                  assertThat(lease.keys())
                      .extracting(key -> key.key().utf8() + " " + key.state())
                      .containsExactly("a BOUND", "b BOUND", "c TAKEN"));
      assertThat(kv.get(KeyRange.all()).kvs())
          .extracting(kv1 -> kv1.value().utf8())
          .containsExactly("1", "3", "of somebody else");
      assertThat(leases.timeToLiveWithKeys(lease.id()).orElseThrow().keys())
          .containsExactlyInAnyOrder(Bytes.utf8("a"), Bytes.utf8("b"));

      lease.unbind(Bytes.utf8("a"));
      assertThat(kv.get("a")).isEmpty();
      lease.close();
      assertThat(kv.get("b")).isEmpty();
      assertThat(kv.get("c")).isPresent();
      assertThat(leases.list()).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("backends")
  void aSharedLeaseOutlivesItsFirstHandleAndGuardsWritesUntilRevoked(EtcdBackend backend) {
    try (var cluster = backend.cluster().start();
        var connection = connect(cluster)) {
      var leases = LeaseClient.over(connection);
      var kv = KvClient.over(connection);
      var lease = leases.keep(TTL);
      var other = lease.share();
      kv.putIfAbsent("lock", "me", lease.id());

      lease.close();
      var held =
          kv.txn(
              Txn.when(Compare.lease("lock").isEqualTo(other.id()))
                  .then(Op.put("guarded", "by the holder")));
      assertThat(held.succeeded()).isTrue();
      assertThat(other.isAlive()).isTrue();
      leases.revoke(other.id());

      other.whenLost().orTimeout(PATIENCE.toSeconds(), SECONDS).join();
      assertThat(other.isAlive()).isFalse();
      var lost =
          kv.txn(
              Txn.when(Compare.lease("lock").isEqualTo(other.id()))
                  .then(Op.put("guarded", "by nobody")));
      assertThat(lost.succeeded()).isFalse();
      other.close();
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void negativeIdsWorkAndOnlyTheFirstSuchGrantIsLogged(EtcdBackend backend) {
    try (var cluster = backend.cluster().start();
        var granting = connect(cluster);
        var other = connect(cluster)) {
      var id = LeaseId.of(-7);
      var leases = LeaseClient.over(other);
      leases.grant(ofSeconds(60), LeaseId.of(7));

      LeaseClient.over(granting).grant(ofSeconds(60), id);
      LeaseClient.over(granting).grant(ofSeconds(60), LeaseId.of(-8));

      assertThat(leases.list()).contains(id);
      assertThat(leases.timeToLive(id)).isPresent();
      try (var kept = leases.keep(id)) {
        assertThat(kept.isAlive()).isTrue();
      }
      leases.revoke(id);
      assertThat(leases.timeToLive(id)).isEmpty();
      assertThat(log.text()).containsOnlyOnce("has a negative id").contains("lease " + id);
    }
  }
}
