package dev.rondo.etcd.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that writes find the leader of a restored cluster, whose term is lower than the known one.
 */
class RestoredLeaderTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aPutSucceedsEvenIfOneConnectionSeemedToSurviveTheRestore(long seed) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      SimulatedProcess process = cluster.newProcess();
      KvClient kv = KvClient.over(cluster.connect(process, Connection.builder()));
      NetworkLink late = process.link(cluster.followers().get(0));
      kv.put("key", "before");

      late.block(); // the client does not learn that this connection has broken
      cluster.consensus().restore(cluster.consensus().backup());
      cluster.members().forEach(SimulatedMember::heal);
      cluster.advance(Duration.ofSeconds(3));
      late.heal();
      cluster.advance(Duration.ofSeconds(1));

      assertThat(cluster.time(() -> kv.put("key", "after"))).isLessThan(Duration.ofMillis(100));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aPutSucceedsIfAnotherMemberLeadsInTheSameTerm(long seed) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      restoreWithLeader(cluster, cluster.members().get(0));
      SimulatedProcess process = cluster.newProcess();
      KvClient kv = KvClient.over(cluster.connect(process, Connection.builder()));
      NetworkLink late = process.link(cluster.members().get(2));

      late.block();
      restoreWithLeader(cluster, cluster.members().get(1));
      late.heal();
      cluster.advance(Duration.ofSeconds(1));

      assertThat(cluster.time(() -> kv.put("key", "after"))).isLessThan(Duration.ofMillis(100));
    }
  }

  @Test
  void aPutSucceedsIfASidecarKeptAllConnectionsOpenDuringTheRestore() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      restoreWithLeader(cluster, cluster.members().get(0));
      SimulatedProcess process = cluster.newProcess();
      process.front().addSidecar();
      KvClient kv = KvClient.over(cluster.connect(process, Connection.builder()));
      cluster.advance(Duration.ofSeconds(1));

      restoreWithLeader(cluster, cluster.members().get(1));
      cluster.advance(Duration.ofMinutes(1)); // in which idle connections are probed

      assertThat(cluster.time(() -> kv.put("key", "after"))).isLessThan(Duration.ofMillis(100));
    }
  }

  private static void restoreWithLeader(SimulatedCluster cluster, SimulatedMember leader) {
    cluster.consensus().restore(cluster.consensus().backup());
    cluster.members().forEach(SimulatedMember::heal);
    cluster.consensus().elect(leader);
    cluster.advance(Duration.ofSeconds(1));
  }
}
