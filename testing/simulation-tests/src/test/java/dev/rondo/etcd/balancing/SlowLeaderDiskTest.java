package dev.rondo.etcd.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.wire.StatusRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time how long calls wait for the disk of a leader. */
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

  @Test
  void aPutWaitsForALeaderThatIsNotServingWhileItDefragments() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      KvClient kv = KvClient.over(cluster.connect());
      cluster.leader().defragment(Duration.ofSeconds(5));

      Duration took = cluster.time(() -> kv.put("key", "value"));

      assertThat(took).isBetween(Duration.ofSeconds(5), Duration.ofMillis(5_020));
    }
  }

  @Test
  void theStatusWaitsForTheDiskOnlyUntilItIsHealed() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      SimulatedMember leader = cluster.leader();
      Calls calls = Calls.over(cluster.connect()).at(Endpoint.parse(leader.endpoint()));
      leader.slowDisk(DISK);
      var status =
          calls.call(Rpcs.Maintenance.STATUS, StatusRequest.getDefaultInstance(), said -> said);
      cluster.advance(DISK.dividedBy(2));
      assertThat(status).isNotDone();

      leader.heal();

      assertThat(cluster.time(() -> cluster.await(status))).isLessThan(Duration.ofMillis(20));
    }
  }
}
