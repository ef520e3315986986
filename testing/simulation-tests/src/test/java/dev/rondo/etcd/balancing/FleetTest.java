package dev.rondo.etcd.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time what must hold because many clients do the same. */
class FleetTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void identicalClientsSpreadTheirWatchesOverAllMembers(boolean isConnectedFirst) {
    for (int i = 0; i < 90; i++) {
      Connection connection =
          isConnectedFirst ? cluster.connect() : cluster.newProcess().connect(Connection.builder());
      KvClient.over(connection).watch(KeyRange.prefix("config/"), batch -> {});
    }

    assertThat(cluster.members())
        .allSatisfy(member -> assertThat(member.watchedKeys()).hasSizeBetween(15, 45));
  }

  @Test
  void aFrozenEndpointDelaysTheFirstCallByNoMoreThanAnotherTookToConnect() {
    cluster.members().forEach(member -> member.delayClients(Duration.ofMillis(20)));
    cluster.followers().get(0).freeze();
    KvClient kv = KvClient.over(cluster.newProcess().connect(Connection.builder()));

    assertThat(cluster.time(() -> kv.get("key"))).isLessThan(Duration.ofMillis(100));
  }

  @Test
  void readsThatHaveWaitedInAnOutageGoToAllMembers() {
    SimulatedProcess process = cluster.newProcess();
    AsyncKvClient kv = KvClient.over(cluster.connect(process, Connection.builder())).async();
    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(Duration.ofSeconds(5));
    var reads =
        IntStream.range(0, 90).mapToObj(i -> kv.get("key", get -> get.serializable())).toList();

    cluster.members().forEach(SimulatedMember::heal);
    reads.forEach(cluster::await);

    assertThat(cluster.members()).map(member -> member.load().reads()).containsOnly(30);
  }

  @Test
  void aClientReconnectsAggressivelyOnlyIfFewerThanTwoMembersAreAvailable() {
    SimulatedProcess process = cluster.newProcess();
    cluster.connect(process, Connection.builder());
    List<Integer> attempts = new ArrayList<>();

    for (SimulatedMember follower : cluster.followers()) {
      follower.kill();
      cluster.advance(Duration.ofMillis(350));
      attempts.add(process.link(follower).refusals());
    }

    assertThat(attempts).containsExactly(1, 5);
  }

  @Test
  void aClientWithoutWritesSendsFewProbesDuringAnElection() {
    cluster.connect();
    cluster.advance(Duration.ofSeconds(1));
    SimulatedMember follower = cluster.followers().get(0);
    int before = follower.load().probes();

    cluster.leader().kill();
    cluster.advance(Duration.ofSeconds(3));

    assertThat(follower.load().probes() - before).isLessThan(10);
  }

  @Test
  void aWriteRightAfterAnElectionDoesNotWaitForTheNextScheduledProbe() {
    KvClient kv = KvClient.over(cluster.connect());
    cluster.leader().kill();
    cluster.leader(); // waits for the election

    assertThat(cluster.time(() -> kv.put("key", "value"))).isLessThan(Duration.ofMillis(100));
  }

  @Test
  void probesForALeaderSlowDownInALongOutage() {
    KvClient kv = KvClient.over(cluster.connect());
    List<SimulatedMember> followers = cluster.followers();
    cluster.leader().kill();
    followers.get(0).kill();
    cluster.advance(Duration.ofSeconds(30));
    var unused = kv.async().put("key", "value");
    int before = followers.get(1).load().probes();

    cluster.advance(Duration.ofSeconds(10));

    assertThat(followers.get(1).load().probes() - before).isBetween(20, 27);
  }

  @Test
  void writesGoThroughFollowersThatNeedLongToConfirmAQuorum() {
    SimulatedProcess process = cluster.newProcess();
    KvClient kv = KvClient.over(cluster.connect(process, Connection.builder()));
    cluster.followers().forEach(member -> member.delayPeers(Duration.ofMillis(1_500)));
    process.link(cluster.leader()).block();
    cluster.advance(Duration.ofSeconds(61)); // until a probe has found that

    assertThat(cluster.time(() -> kv.put("key", "value"))).isLessThan(Duration.ofSeconds(3));
  }

  @Test
  void aReadFinishesWhileAllMembersStallInTurn() {
    KvClient kv = KvClient.over(cluster.connect());
    for (SimulatedMember member : cluster.members()) {
      member.load().setWork(key -> Duration.ofMillis(1_500));
      member.throttle(Duration.ofMillis(500), Duration.ofMillis(900));
      cluster.advance(Duration.ofMillis(300));
    }

    assertThat(cluster.time(() -> kv.get("key"))).isLessThan(Duration.ofSeconds(3));
  }

  @Test
  void theFirstExactlyOnceWritesShareOneLeaseGrant() {
    var builder = Connection.builder().exactlyOnce();
    AsyncKvClient kv = KvClient.over(cluster.connect(cluster.newProcess(), builder)).async();
    List<Object> requests = new ArrayList<>();
    cluster.leader().load().onRequest(requests::add);

    IntStream.range(0, 20)
        .mapToObj(i -> kv.put("key" + i, "value"))
        .toList()
        .forEach(cluster::await);

    assertThat(requests).filteredOn(LeaseGrantRequest.class::isInstance).hasSize(1);
  }

  @Test
  void aClientConnectsToMembersWhoseFirstResponseTakesLong() {
    cluster.members().forEach(member -> member.delayClients(Duration.ofSeconds(4)));

    assertThat(cluster.time(cluster::connect)).isLessThan(Duration.ofSeconds(8));
  }
}
