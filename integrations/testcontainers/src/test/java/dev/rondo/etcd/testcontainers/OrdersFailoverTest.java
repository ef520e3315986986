package dev.rondo.etcd.testcontainers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.testing.Slow;
import org.junit.jupiter.api.Test;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

@Slow
@NeedsEngine
@Testcontainers
class OrdersFailoverTest {
  private static final String IMAGE = TestImage.name();

  @Container
  final EtcdContainerCluster cluster =
      new EtcdContainerCluster(IMAGE, 3).withFlags("--max-txn-ops=1000");

  @Test
  void keepsAnOrderWhenTheLeaderCrashes() {
    try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      etcd.kv().put("orders/17", "paid");

      EtcdContainer leader = cluster.awaitLeader();
      leader.kill();
      assertEquals("paid", etcd.kv().get("orders/17").orElseThrow().value().utf8());

      leader.restart(); // with its data, at the same endpoint
      cluster.awaitHealthy();
    }
  }
}
