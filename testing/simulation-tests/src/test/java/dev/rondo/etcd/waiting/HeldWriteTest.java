package dev.rondo.etcd.waiting;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.lang.ref.WeakReference;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on simulated time the plain writes that start after a connection has stopped answering. */
class HeldWriteTest {
  @AutoClose private SimulatedCluster cluster;
  private SimulatedProcess process;
  private KvClient kv;

  private void start(int members, PickPolicy policy) {
    var setup = new ClusterSetup("3.7.4", members, Integer.MAX_VALUE, Optional.empty());
    cluster = new SimulatedCluster(new EventLoop(1), setup);
    process = cluster.newProcess();
    kv = KvClient.over(cluster.connect(process, Connection.builder().policy(policy)));
    cluster.advance(ofSeconds(1));
  }

  /** Blocks the whole network, and lets the client notice that with a read. */
  private void loseNetwork() {
    process.links().forEach(NetworkLink::block);
    var unused = kv.async().get("key");
    cluster.advance(ofMillis(800));
  }

  @ParameterizedTest
  @CsvSource({"1, QUICKEST", "3, QUICKEST", "3, ROUND_ROBIN", "3, LEADER_FIRST"})
  void keepsItsDeadlineAndFailsAsNotApplied(int members, PickPolicy policy) {
    start(members, policy);
    loseNetwork();
    KvClient impatient = kv.with(call -> call.timeout(ofSeconds(1)));
    var start = cluster.now();

    var failure = catchThrowableOfType(EtcdException.class, () -> impatient.put("key", "held"));

    assertThat(cluster.now().minus(start)).isBetween(ofMillis(1_000), ofMillis(1_010));
    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure).hasMessageContaining("not sent within 1 s, because etcd has stopped");
    process.links().forEach(NetworkLink::heal);
    cluster.advance(ofSeconds(5));
    assertThat(kv.get("key")).isEmpty();
  }

  @Test
  void isSentAsSoonAsTheOnlyMemberAnswers() {
    start(1, PickPolicy.QUICKEST);
    loseNetwork();
    var put = kv.async().put("key", "held");
    cluster.advance(ofMillis(500));

    process.links().forEach(NetworkLink::heal);

    assertThat(cluster.time(() -> cluster.await(put))).isLessThan(ofMillis(70));
  }

  @Test
  void goesThroughAFollowerIfOnlyThePathsToTheFollowersRecover() {
    start(3, PickPolicy.QUICKEST);
    loseNetwork();
    var put = kv.async().put("key", "held");

    cluster.followers().forEach(follower -> process.link(follower).heal());

    assertThat(cluster.time(() -> cluster.await(put))).isLessThan(ofSeconds(2));
  }

  @Test
  void isNotHeldBackFromAMemberThatOnlyWaitsForItsDisk() {
    start(1, PickPolicy.QUICKEST);
    cluster.leader().slowDisk(ofSeconds(2));
    var unused = kv.async().put("key", "first");
    cluster.advance(ofSeconds(1));

    assertThat(cluster.time(() -> kv.put("key", "second"))).isLessThan(ofMillis(2_100));
  }

  @Test
  void isNotHeldBackBehindAnL7LoadBalancerIfAllMembersOnlyWaitForTheirDisks() {
    startBehindL7LoadBalancer();
    cluster.members().forEach(member -> member.slowDisk(ofSeconds(2)));
    var unused = kv.async().put("key", "first");
    cluster.advance(ofSeconds(1));

    assertThat(cluster.time(() -> kv.put("key", "second"))).isLessThan(ofMillis(2_100));
  }

  @Test
  void isHeldBackBehindAnL7LoadBalancerIfNothingAnswers() {
    startBehindL7LoadBalancer();
    loseNetwork();
    KvClient impatient = kv.with(call -> call.timeout(ofSeconds(1)));

    var failure = catchThrowableOfType(EtcdException.class, () -> impatient.put("key", "held"));

    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
  }

  private void startBehindL7LoadBalancer() {
    cluster = new SimulatedCluster(1);
    process = cluster.newProcess(Addressing.REQUESTS);
    Connection connection = cluster.connect(process, Connection.builder());
    kv = KvClient.over(connection);
    while (!connection.endpoints().get(0).balancesRequests()) {
      kv.get("key");
    }
    cluster.advance(ofSeconds(1));
  }

  @Test
  void releasesItsMemoryAtItsDeadlineWhileTheOutageLasts() {
    start(1, PickPolicy.QUICKEST);
    loseNetwork();

    var put =
        new WeakReference<>(
            kv.async().with(call -> call.timeout(ofMillis(500))).put("key", "held"));
    cluster.advance(ofSeconds(1));

    await()
        .until(
            () -> {
              System.gc();
              return put.refersTo(null);
            });
  }
}
