package dev.rondo.etcd.lease;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.simulation.SimulatedCluster;
import org.junit.jupiter.api.Test;

/** Tests the blocking methods of a self-healing lease on simulated time. */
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
}
