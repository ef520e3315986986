package dev.rondo.etcd.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RestoredCounterTest {
  @Test
  void anAdditionKeepsWhatOthersHaveAddedAtARevisionThatIsUsedAgain() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      Counter ours = CoordinationClient.over(cluster.connect()).counter("orders");
      Counter theirs = CoordinationClient.over(cluster.connect()).counter("orders");
      ConsensusModel.Backup empty = cluster.consensus().backup();
      ours.add(1);

      cluster.consensus().restore(empty);
      cluster.members().forEach(SimulatedMember::heal);
      cluster.advance(Duration.ofSeconds(5));
      theirs.add(100);

      assertThat(ours.add(1)).isEqualTo(101);
    }
  }
}
