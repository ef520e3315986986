package dev.rondo.etcd.lease;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests on simulated time when the holder of a lease is notified of changes in the lease's state.
 */
class LeaseTimingTest {
  /**
   * The tolerance for timing assertions: the longest round trip, plus the delay until a listener is
   * called.
   */
  private static final Duration ROUND_TRIP = ofMillis(20);

  private static final Duration TTL = ofSeconds(6);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedProcess process = cluster.newProcess();
  private final LeaseClient leases =
      LeaseClient.over(cluster.connect(process, Connection.builder()));

  @Test
  void anUnrenewedLeaseIsAtRiskAtTwoThirdsOfItsTtlAndUnconfirmedAtTheFullTtl() {
    Duration start = cluster.now();
    KeptLease lease = leases.keep(TTL);
    Map<LeaseState, Duration> told = new LinkedHashMap<>();
    lease.onStateChange(status -> told.put(status.state(), cluster.now().minus(start)));

    process.links().forEach(NetworkLink::block);
    cluster.advance(ofMinutes(1));

    assertThat(told.keySet()).containsExactly(LeaseState.AT_RISK, LeaseState.EXPIRED_UNCONFIRMED);
    assertThat(told.get(LeaseState.AT_RISK)).isCloseTo(ofSeconds(4), ROUND_TRIP);
    assertThat(told.get(LeaseState.EXPIRED_UNCONFIRMED)).isCloseTo(TTL, ROUND_TRIP);
    assertThat(lease.status().reason()).as("why it is not renewed").isPresent();
    assertThat(lease.whenLost()).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 5, 7})
  void aLeaseGrantedAfterAnOutageHasAtLeastHalfItsTtlLeft(int seconds) {
    blockFor(ofSeconds(seconds));

    KeptLease lease = leases.keep(TTL);

    assertThat(lease.status().remaining()).isGreaterThanOrEqualTo(TTL.dividedBy(2));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 5, 7})
  void aSelfHealingLeaseGrantedAfterAnOutageHasAtLeastHalfItsTtlLeft(int seconds) {
    blockFor(ofSeconds(seconds));

    SelfHealingLease lease = leases.selfHealing(TTL);

    assertThat(lease.status().remaining()).isGreaterThanOrEqualTo(TTL.dividedBy(2));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 8, 16})
  void aSelfHealingLeaseHealsIfALateGrantIsLostBeforeItsFirstRenewal(int millisBetweenOutages) {
    SelfHealingLease lease = leases.selfHealing(ofSeconds(2));
    leases.revoke(lease.id());
    cluster.runUntil("the loss is known", () -> lease.status().state() == LeaseState.LOST);
    blockFor(ofSeconds(2));
    cluster.advance(ofSeconds(2).plusMillis(millisBetweenOutages));

    blockFor(ofSeconds(4));
    cluster.advance(ofMinutes(1));

    assertThat(lease.isAlive()).isTrue();
  }

  private void blockFor(Duration outage) {
    process.links().forEach(NetworkLink::block);
    process.after(outage, () -> process.links().forEach(NetworkLink::heal));
  }

  @Test
  void aLateGrantIsReturnedAtTheTimeoutIfItsRenewalGetsNoResponse() {
    CompletableFuture<KeptLease> kept = keepUntilALateGrant();
    process.links().forEach(NetworkLink::block);

    assertThat(cluster.await(kept).isAlive()).isFalse();
    assertThat(cluster.now()).isCloseTo(ofSeconds(10), ROUND_TRIP);
  }

  @Test
  void aLateGrantIsRevokedIfTheCallerGivesUpBeforeItsRenewal() {
    CompletableFuture<KeptLease> kept = keepUntilALateGrant();
    LeaseId id = leases.keptLeases().get(0).id();

    assertThat(kept.cancel(true)).isTrue();
    cluster.advance(ofSeconds(1));

    assertThat(leases.timeToLive(id)).isEmpty();
  }

  private CompletableFuture<KeptLease> keepUntilALateGrant() {
    blockFor(ofSeconds(4));
    CompletableFuture<KeptLease> kept = leases.async().keep(TTL);
    cluster.runUntil("the grant arrives", () -> !leases.keptLeases().isEmpty());
    return kept;
  }

  @Test
  void renewalsFollowTheLeaderWithoutPuttingTheLeaseAtRisk() {
    KeptLease lease = leases.keep(TTL);
    List<LeaseState> told = new ArrayList<>();
    lease.onStateChange(status -> told.add(status.state()));
    cluster.advance(TTL);
    SimulatedMember old = cluster.leader();
    SimulatedMember next = cluster.followers().get(0);
    assertThat(next.renewals()).isZero();

    cluster.consensus().elect(next);
    cluster.advance(TTL);
    int atOld = old.renewals();
    cluster.advance(ofMinutes(1));

    assertThat(old.renewals()).isEqualTo(atOld);
    assertThat(next.renewals()).isGreaterThanOrEqualTo(20);
    assertThat(told).isEmpty();
  }

  @Test
  void onNearExpiryWarnsAPartitionedHolderWithTheRequestedMargin() {
    KeptLease lease = leases.keep(TTL);
    CompletableFuture<Void> warned = new CompletableFuture<>();
    lease.onNearExpiry(ofSeconds(2), () -> warned.complete(null));

    process.links().forEach(NetworkLink::block);
    Duration untilWarned = cluster.runUntil("the holder is warned", warned::isDone);
    Duration left =
        cluster.runUntil("the lease is gone", () -> cluster.consensus().leaseIds().isEmpty());

    assertThat(untilWarned).isCloseTo(ofSeconds(4), ROUND_TRIP);
    assertThat(left).isGreaterThanOrEqualTo(ofSeconds(2));
  }

  @Test
  void leasesThatOthersRevokeAreLostWithTheirNextRenewal() {
    LeaseClient others = LeaseClient.over(cluster.connect());
    List<KeptLease> kept = Stream.generate(() -> leases.keep(TTL)).limit(50).toList();

    kept.forEach(lease -> others.revoke(lease.id()));
    Duration took =
        cluster.runUntil(
            "all are lost", () -> kept.stream().allMatch(lease -> lease.whenLost().isDone()));

    assertThat(took).as("before they would be at risk").isLessThan(ofSeconds(4));
  }

  /** A fault of one member, or of the network path to that member. */
  enum MemberMishap {
    KILLED,
    FROZEN,
    ISOLATED,
    UNREACHABLE
  }

  static Stream<Arguments> mishaps() {
    return Stream.of(MemberMishap.values())
        .flatMap(mishap -> IntStream.range(0, 3).mapToObj(member -> Arguments.of(mishap, member)));
  }

  @ParameterizedTest(name = "member {1} is {0}")
  @MethodSource("mishaps")
  void noLeaseIsAtRiskWhicheverMemberFails(MemberMishap mishap, int index) {
    List<LeaseState> changes = new ArrayList<>();
    // Stagger the leases, so that the fault hits them at all stages of their renewal cycle.
    for (int i = 0; i < 30; i++) {
      leases.keep(ofSeconds(30)).onStateChange(status -> changes.add(status.state()));
      cluster.advance(ofMillis(500));
    }

    SimulatedMember member = cluster.members().get(index);
    switch (mishap) {
      case KILLED -> member.kill();
      case FROZEN -> member.freeze();
      case ISOLATED -> member.isolate();
      case UNREACHABLE -> process.link(member).block();
    }
    cluster.advance(ofMinutes(1));

    assertThat(changes).isEmpty();
    assertThat(cluster.consensus().leaseIds()).hasSize(30);
  }
}
