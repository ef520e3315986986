package dev.rondo.etcd.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.wire.StatusRequest;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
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
  void aPendingPutWaitsAtADefragmentingLeaderButNewPutsGoElsewhere() {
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
  void aStatusRequestWaitsForASlowDiskOnlyUntilTheDiskRecovers() {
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

  /** One stream would carry 20 renewals a second, and these leases need 60. */
  @Test
  void leasesStayAliveWhileTheLeaderAppliesEntriesSlowly() {
    try (SimulatedCluster lagging = new SimulatedCluster(1)) {
      Connection connection = lagging.connect();
      LeaseClient leases = LeaseClient.over(connection);
      List<KeptLease> kept =
          Stream.generate(() -> leases.keep(Duration.ofSeconds(5))).limit(100).toList();

      lagging.leader().lag(Duration.ofMillis(50));
      for (int i = 0; i < 1_000; i++) {
        var unused = KvClient.over(connection).async().put("key", "value");
        lagging.advance(Duration.ofMillis(10));
      }

      assertThat(kept).allMatch(KeptLease::isAlive);
    }
  }
}
