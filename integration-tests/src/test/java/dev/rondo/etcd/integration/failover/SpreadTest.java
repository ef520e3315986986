package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that calls are spread over the members. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(120)
class SpreadTest {
  private static final int CALLS = 600;

  @Parameter EtcdBackend backend;

  @Test
  void readsAreSpreadEvenlyAndWritesGoToTheLeaderUnlessRoundRobinIsChosen() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Connection byDefault = patient(cluster).build();
        Connection roundRobin = patient(cluster).policy(PickPolicy.ROUND_ROBIN).build()) {
      MemberId leader = MemberId.of(cluster.leader().id());
      await().until(() -> AllConnected.of(byDefault) && AllConnected.of(roundRobin));

      assertEven(Shares.ofReads(byDefault, CALLS));
      assertThat(Shares.ofWrites(byDefault, CALLS)).containsOnlyKeys(leader);
      assertEven(Shares.ofReads(roundRobin, CALLS));
      assertEven(Shares.ofWrites(roundRobin, CALLS));
    }
  }

  /** Returns settings with which a moment without CPU time takes no member out of turn. */
  private static ConnectionBuilder<Connection> patient(EtcdCluster cluster) {
    return Connection.builder().endpoints(cluster.endpoints()).liveness(PATIENCE, PATIENCE);
  }

  private static void assertEven(Map<MemberId, Long> byMember) {
    assertThat(byMember).hasSize(3);
    assertThat(byMember.values()).allSatisfy(calls -> assertThat(calls).isBetween(180L, 220L));
  }
}
