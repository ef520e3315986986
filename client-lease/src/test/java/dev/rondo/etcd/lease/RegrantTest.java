package dev.rondo.etcd.lease;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests a self-healing lease on simulated time. */
class RegrantTest {
  @Test
  void aKeyThatIsBoundAfterARevocationIsPutWithTheNextLease() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      LeaseClient leases = LeaseClient.over(cluster.connect());
      SelfHealingLease lease = leases.selfHealing(ofSeconds(60));
      lease.bind(Bytes.utf8("first"), Bytes.utf8("value"));
      leases.revoke(lease.id());

      lease.bind(Bytes.utf8("second"), Bytes.utf8("value"));
      cluster.advance(ofSeconds(1));

      assertThat(lease.restorations()).isOne();
      assertThat(leases.timeToLiveWithKeys(lease.id()).orElseThrow().keys())
          .containsExactlyInAnyOrder(Bytes.utf8("first"), Bytes.utf8("second"));
    }
  }

  @Test
  void aBindWaitingForALostLeaseEndsWhenTheConnectionCloses() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      SimulatedProcess process = cluster.newProcess();
      Connection connection = cluster.connect(process, Connection.builder());
      LeaseClient leases = LeaseClient.over(connection).with(call -> call.waitForReady(false));
      SelfHealingLease lease = leases.selfHealing(ofSeconds(5));
      cluster.consensus().revoke(lease.id().value());
      cluster.runUntil("it is lost", () -> lease.status().state() == LeaseState.LOST);
      cluster.members().forEach(SimulatedMember::kill); // so the next grants fail at once
      cluster.advance(ofSeconds(3));
      var bind = lease.bindAsync(Bytes.utf8("key"), Bytes.utf8("value"));
      cluster.advance(Duration.ofMillis(1));

      connection.close();

      assertThat(cluster.runUntil("the bind ends", bind::isDone)).isLessThan(Duration.ofMillis(10));
      assertThat(lease.status().state()).isEqualTo(LeaseState.CLOSED);
    }
  }
}
