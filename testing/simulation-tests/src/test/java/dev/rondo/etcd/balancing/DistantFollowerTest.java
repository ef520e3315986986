package dev.rondo.etcd.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time an election with followers that are far away. */
class DistantFollowerTest {
  @ParameterizedTest
  @ValueSource(ints = {900, 1_000, 1_100, 1_200, 1_300, 1_400})
  void aWatchDoesNotFailOverDuringAnElection(int afterMillis) {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      SimulatedMember successor = cluster.followers().get(1);
      List<ConnectionEvent> events = watchAtFirstFollower(cluster, 140, afterMillis);

      cluster.leader().kill();
      cluster.advance(Duration.ofMillis(900));
      cluster.consensus().elect(successor);
      cluster.consensus().deliverHeartbeats();
      cluster.advance(Duration.ofSeconds(5));

      assertThat(events).noneMatch(ConnectionEvent.Rotated.class::isInstance);
    }
  }

  /** The near members are the first to answer then, so the others need a grace after that round. */
  @ParameterizedTest
  @ValueSource(ints = {0, 150, 300, 450, 600, 750, 900})
  void aWatchDoesNotFailOverAfterABriefLeaderFreeze(int afterMillis) {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      SimulatedMember leader = cluster.leader();
      List<ConnectionEvent> events = watchAtFirstFollower(cluster, 60, afterMillis);

      leader.freeze();
      cluster.advance(Duration.ofMillis(800));
      leader.heal();
      cluster.advance(Duration.ofSeconds(5));

      assertThat(events).noneMatch(ConnectionEvent.Rotated.class::isInstance);
    }
  }

  /** Returns the list that gets the later events of the client. */
  private static List<ConnectionEvent> watchAtFirstFollower(
      SimulatedCluster cluster, int roundTripMillis, int afterMillis) {
    SimulatedProcess process = cluster.newProcess();
    SimulatedMember distant = cluster.followers().get(0);
    SimulatedMember other = cluster.followers().get(1);
    process.link(distant).setLine(Duration.ofMillis(roundTripMillis), Integer.MAX_VALUE);
    List<NetworkLink> near = List.of(process.link(cluster.leader()), process.link(other));
    List<ConnectionEvent> events = new ArrayList<>();
    KvClient kv =
        KvClient.over(cluster.connect(process, Connection.builder().listener(events::add)));
    var unused = kv.watch(KeyRange.all(), batch -> {});
    near.forEach(NetworkLink::block);
    cluster.runUntil("the watch is there", () -> !distant.watchedKeys().isEmpty());
    near.forEach(NetworkLink::heal);
    cluster.advance(Duration.ofMinutes(3).plusMillis(afterMillis));
    events.clear();
    return events;
  }

  @Test
  void aPutSucceedsIfANewLeaderDiesBeforeAnyFollowerHasReportedIt() {
    var setup =
        new ClusterSetup(
            "3.6.5", 3, Integer.MAX_VALUE, Optional.empty(), Duration.ofMillis(100), 0);
    try (SimulatedCluster cluster = new SimulatedCluster(new EventLoop(1), setup)) {
      KvClient kv = KvClient.over(cluster.connect());
      SimulatedMember next = cluster.followers().get(0);
      cluster.consensus().elect(next);
      for (int i = 0; i < 3; i++) {
        kv.get(KeyRange.all(), get -> get.serializable()); // one of them shows the new term
      }
      cluster.advance(Duration.ofSeconds(1));

      next.kill();
      cluster.advance(Duration.ofMillis(100));

      assertThat(cluster.time(() -> kv.put("key", "value"))).isLessThan(Duration.ofMillis(2_500));
    }
  }
}
