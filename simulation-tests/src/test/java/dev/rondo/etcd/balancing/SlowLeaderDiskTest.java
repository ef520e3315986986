package dev.rondo.etcd.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time that a write stays at a leader that waits for its disk. */
class SlowLeaderDiskTest {
  private static final Duration DISK = Duration.ofMillis(1_500);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPutWaitsForTheDiskOnlyOnce(boolean isExactlyOnce) {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      KvClient kv = KvClient.over(cluster.connect()).with(call -> call.exactlyOnce(isExactlyOnce));
      kv.put("key", "first");

      cluster.leader().slowDisk(DISK);
      Duration took = cluster.time(() -> kv.put("key", "second"));

      assertThat(took).isBetween(DISK, DISK.plusMillis(20));
    }
  }
}
