package dev.rondo.etcd.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import org.junit.jupiter.api.Test;

class RestoredCounterTest {
  @Test
  void addKeepsAnotherClientsUpdateAtARevisionReusedAfterARestore() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      Counter ours = CoordinationClient.over(cluster.connect()).counter("orders");
      Counter theirs = CoordinationClient.over(cluster.connect()).counter("orders");
      ConsensusModel.Backup empty = cluster.consensus().backup();
      ours.add(1);

      cluster.restore(empty);
      theirs.add(100);

      assertThat(ours.add(1)).isEqualTo(101);
    }
  }
}
