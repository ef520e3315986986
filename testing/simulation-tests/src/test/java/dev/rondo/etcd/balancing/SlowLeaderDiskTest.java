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
  void aLeaderThatIsNotServingKeepsItsPutButGetsNoMore() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      KvClient kv = KvClient.over(cluster.connect());
      cluster.leader().defragment(Duration.ofSeconds(5));

      var sent = kv.async().put("sent", "value");
      cluster.advance(Duration.ofMillis(700));

      assertThat(cluster.time(() -> kv.put("later", "value"))).isLessThan(Duration.ofMillis(100));
      assertThat(cluster.time(() -> cluster.await(sent))).isGreaterThan(Duration.ofSeconds(4));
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
