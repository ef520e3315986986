package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RestoredResultTest {
  @Test
  void aLostResponseIsNotReconstructedFromARestoredStore() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      SimulatedProcess process = cluster.newProcess();
      KvClient ours = KvClient.over(cluster.connect(process, Connection.builder().exactlyOnce()));
      KvClient theirs = KvClient.over(cluster.connect());
      ConsensusModel.Backup empty = cluster.consensus().backup();
      ours.put("key", "first");
      long first = cluster.history().current().revision();

      // The response to this put is lost. The retry then sees in the write's slot that the put has
      // already been applied.
      var put =
          ours.async()
              .with(call -> call.timeout(Duration.ofMinutes(1)))
              .put("key", "second", PutOptions::prevKv);
      cluster.runUntil("it is committed", () -> cluster.history().current().revision() > first);
      process.links().forEach(NetworkLink::cut);
      cluster.runUntil(
          "the previous value is asked for",
          () ->
              cluster.loop().trace().last(5).stream()
                  .anyMatch(line -> line.endsWith("> key: \"key\" revision: " + first)));
      process.pause();
      cluster.restore(empty);
      theirs.put("key", "of the restored store");
      theirs.put("key", "of the restored store");
      process.resume();

      assertThatThrownBy(() -> cluster.await(put))
          .cause()
          .isInstanceOf(ResultLostException.class)
          .hasMessageContaining("restored from a backup");
    }
  }
}
