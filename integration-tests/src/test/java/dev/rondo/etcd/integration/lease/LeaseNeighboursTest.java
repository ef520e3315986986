package dev.rondo.etcd.integration.lease;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.WireMember;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseGrant;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdVersion;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that what happens to one lease leaves all others of its connection alive. */
@Timeout(180)
class LeaseNeighboursTest {
  private static final Duration TTL = ofSeconds(6);

  /** Collects the states of leases that should stay active. */
  private final Queue<LeaseState> changes = new ConcurrentLinkedQueue<>();

  private KeptLease watched(KeptLease lease) {
    lease.onStateChange(status -> changes.add(status.state()));
    return lease;
  }

  /** Returns those that refuse to renew a lease with keys that the user may not write. */
  static List<EtcdBackend> refusing() {
    return EtcdBackend.ofVersions(
        "3.6.9 or newer",
        version ->
            version.isAtLeast(3, 6)
                ? version.compareTo(new EtcdVersion(3, 6, 9)) >= 0
                : version.isAtLeast(3, 5)
                    ? version.compareTo(new EtcdVersion(3, 5, 28)) >= 0
                    : version.compareTo(new EtcdVersion(3, 4, 42)) >= 0);
  }

  @FullRun.Scenarios
  @ParameterizedTest
  @MethodSource("refusing")
  void aLeaseWhoseRenewalIsDeniedDoesNotAffectOtherLeases(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend.cluster().members(3));
        Etcd alice = guarded.alice();
        Etcd root = guarded.root()) {
      KeptLease spoilt = alice.leases().keep(TTL);
      KeptLease other = watched(alice.leases().keep(TTL));
      HeldLock lock = alice.coordination().withTtl(TTL).lock("a/lock").acquire(ofSeconds(10));
      root.kv().put("b/foreign", "", put -> put.lease(spoilt.id()));

      await()
          .atMost(TTL.multipliedBy(3))
          .until(() -> spoilt.status().state() == LeaseState.EXPIRED_UNCONFIRMED);
      assertThat(spoilt.status().reason().orElseThrow().code()).isEqualTo(Code.PERMISSION_DENIED);
      await().atMost(TTL.multipliedBy(2)).until(() -> spoilt.whenLost().isDone());
      assertThat(changes).isEmpty();

      KeptLease next = alice.leases().keep(TTL);
      root.kv().put("b/foreign", "", put -> put.lease(next.id()));
      guarded.cluster.leader().kill();
      await().atMost(TTL.multipliedBy(5)).until(() -> next.whenLost().isDone());

      assertThat(changes).doesNotContain(LeaseState.EXPIRED_UNCONFIRMED, LeaseState.LOST);
      assertThat(other.isAlive()).isTrue();
      assertThat(lock.isHeld()).isTrue();
    }
  }

  /**
   * Etcd answers no renewal of an expired lease before it has revoked it, and revokes no more than
   * a thousand in a second.
   */
  @FullRun.Scenarios
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void keepingAnExpiredButUnrevokedLeaseDoesNotAffectOtherLeases(EtcdBackend backend) {
    try (var cluster = backend.cluster().start();
        var member = WireMember.of(cluster.member(0).endpoint());
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      KeptLease other = watched(etcd.leases().keep(TTL));
      List<LeaseId> expiring = grant(etcd, Lengths.of(5_000, 30_000), ofSeconds(2));
      await("all have expired, but few are revoked")
          .atMost(ofMinutes(1))
          .until(() -> hasExpired(member, expiring.get(expiring.size() - 1)));

      List<CompletableFuture<KeptLease>> late =
          expiring.stream()
              .skip(expiring.size() - 20L)
              .map(id -> etcd.leases().async().keep(id))
              .toList();
      await().atMost(ofMinutes(1)).until(() -> late.stream().allMatch(CompletableFuture::isDone));

      assertThat(late).allMatch(CompletableFuture::isCompletedExceptionally);
      assertThat(changes).doesNotContain(LeaseState.EXPIRED_UNCONFIRMED, LeaseState.LOST);
      assertThat(other.isAlive()).isTrue();
    }
  }

  /** A follower passes renewals on to its leader, and waits for it until the election timeout. */
  @FullRun.Scenarios
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void keepsExistingLeasesOverFewStreamsWhileAFollowerIsIsolated(EtcdBackend backend) {
    RequestCounter streams = RequestCounter.ofCalls(LeaseGrpc.getLeaseKeepAliveMethod());
    try (var cluster =
            backend.cluster().members(3).partitionable().electionTimeout(ofSeconds(3)).start();
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .policy(PickPolicy.ROUND_ROBIN)
                .grpc(GrpcTuning.builder().interceptor(streams).build())
                .build()) {
      await().until(() -> AllConnected.of(etcd.connection()));
      List<LeaseId> ids =
          IntStream.range(0, 60).mapToObj(i -> etcd.leases().grant(TTL).id()).toList();
      cluster.followers().get(0).isolate();

      List<CompletableFuture<KeptLease>> kept =
          ids.stream().map(etcd.leases().async()::keep).toList();

      assertThat(kept).allMatch(lease -> lease.join().isAlive());
      assertThat(streams.count())
          .as("a few, and one for eight leases at each follower")
          .isLessThan(10 + 2 * (ids.size() / 8));
    }
  }

  /** Asks without our client, which reports no negative time. A time of 0 is not over yet. */
  private static boolean hasExpired(WireMember member, LeaseId id) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(id.value()).build();
    return member.leases().leaseTimeToLive(request).getTTL() < 0;
  }

  private static List<LeaseId> grant(Etcd etcd, int count, Duration ttl) {
    List<LeaseId> granted = new ArrayList<>();
    for (int i = 0; i < count; i += 1_000) {
      IntStream.range(0, 1_000).mapToObj(each -> etcd.leases().async().grant(ttl)).toList().stream()
          .map(CompletableFuture::join)
          .map(LeaseGrant::id)
          .forEach(granted::add);
    }
    return granted;
  }

  /** The proxy's delay leaves a lease of 3 s only 250 ms before it is at risk. */
  @FullRun.Heavy
  @Measured
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void noLeaseIsAtRiskThroughTheGrpcProxyDespiteItsDelayedResponses(EtcdBackend backend) {
    try (var cluster = backend.cluster().members(1).start();
        GrpcProxy proxy = GrpcProxy.start(cluster);
        Etcd etcd = Etcd.builder().endpoints(proxy.endpoint()).build()) {
      List<Session> sessions = new ArrayList<>();
      for (int i = 0; i < 10; i++) { // at different times in the proxy's period
        sessions.add(etcd.coordination().session(ofSeconds(3)));
        watched(etcd.leases().keep(ofSeconds(3 + i % 5)));
        Sleep.of(Duration.ofMillis(53));
      }

      Sleep.of(ofMinutes(1));

      assertThat(sessions).allMatch(Session::isAlive);
      assertThat(changes).isEmpty();
    }
  }
}
