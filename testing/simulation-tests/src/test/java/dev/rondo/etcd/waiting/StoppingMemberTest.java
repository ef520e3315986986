package dev.rondo.etcd.waiting;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time what the client does when a member shuts down gracefully. */
class StoppingMemberTest {
  private SimulatedCluster cluster;
  private SimulatedProcess process;
  @AutoClose private Etcd etcd;

  private void start(int members, PickPolicy policy) {
    var setup = new ClusterSetup("3.7.4", members, Integer.MAX_VALUE, Optional.empty());
    cluster = new SimulatedCluster(new EventLoop(1), setup);
    process = cluster.newProcess();
    etcd = process.connect(Etcd.builder().policy(policy));
    cluster.advance(ofSeconds(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 200, 1_000, 2_000, 2_900})
  void aLockSurvivesARestartOfTheOnlyMemberThatAnotherClientDelays(int afterMillis) {
    start(1, PickPolicy.QUICKEST);
    HeldLock lock = etcd.coordination().lock("lock").acquire(ofSeconds(1));
    SimulatedMember member = cluster.leader();
    cluster.advance(ofMillis(afterMillis));

    member.stop(ofSeconds(7));
    cluster.advance(ofMillis(7_100));
    member.heal();
    cluster.consensus().elect(member);
    cluster.advance(ofSeconds(10));

    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void renewingTheLeasesDoesNotDelayTheShutdown() {
    start(1, PickPolicy.QUICKEST);
    for (int i = 0; i < 10; i++) {
      var unused = etcd.leases().keep(ofSeconds(10));
    }
    SimulatedMember member = cluster.leader();
    cluster.advance(ofSeconds(1));
    int before = member.renewals();

    member.stop(Duration.ZERO);

    assertThat(cluster.runUntil("it has stopped", member::isDead)).isLessThan(ofMillis(50));
    assertThat(member.renewals() - before).isEqualTo(10);
  }

  @Test
  void frequentGoAwaysDoNotRenewALeaseEachTime() {
    start(1, PickPolicy.QUICKEST);
    var unused = etcd.leases().keep(ofSeconds(30));

    for (int i = 0; i < 100; i++) {
      process.link(cluster.leader()).goAway();
      cluster.advance(ofMillis(100));
    }

    assertThat(cluster.leader().renewals()).isBetween(1, 10);
  }

  @ParameterizedTest
  @EnumSource
  void noPutFailsWhileTheLeaderHandsOver(PickPolicy policy) {
    start(3, policy);
    TimedPuts puts = new TimedPuts(cluster, process, etcd.kv(), ofMillis(2));

    cluster.leader().stop(ofMillis(100));
    cluster.advance(ofMillis(500));

    assertThat(puts.stop()).isEmpty();
    assertThat(puts.longest()).isLessThan(ofMillis(200));
  }

  @ParameterizedTest
  @EnumSource
  void writesWaitOnlyBrieflyAndReadsNotAtAllIfAnotherClientDelaysTheHandover(PickPolicy policy) {
    start(3, policy);

    cluster.leader().stop(ofSeconds(7));
    cluster.advance(ofMillis(5));
    var put = etcd.kv().async().put("key", "value");

    assertThat(cluster.time(() -> etcd.kv().get("key"))).isLessThan(ofMillis(10));
    assertThat(cluster.time(() -> cluster.await(put))).isBetween(ofMillis(130), ofMillis(155));
  }

  @Test
  void writesDoNotWaitIfTheLeaderOnlyReplacesTheConnection() {
    start(3, PickPolicy.QUICKEST);

    process.link(cluster.leader()).goAway();
    cluster.advance(ofMillis(2));

    assertThat(cluster.time(() -> etcd.kv().put("key", "value"))).isLessThan(ofMillis(20));
  }

  @Test
  void writesDoNotWaitIfAFollowerStops() {
    start(3, PickPolicy.ROUND_ROBIN);

    cluster.followers().get(0).stop(ofSeconds(7));
    cluster.advance(ofMillis(2));

    assertThat(cluster.time(() -> etcd.kv().put("key", "value"))).isLessThan(ofMillis(20));
  }
}
