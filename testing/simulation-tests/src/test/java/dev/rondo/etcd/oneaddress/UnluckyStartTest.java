package dev.rondo.etcd.oneaddress;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on simulated time a start behind an L4 load balancer whose first connections all hang. */
class UnluckyStartTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedProcess process = cluster.newProcess(Addressing.CONNECTIONS);

  @ParameterizedTest(name = "{0} connections")
  @CsvSource({"6, 5200", "7, 7200", "8, 9200"})
  void theFirstCallSucceedsAfterConnectionsInARowToAFrozenMember(int unlucky, int millis) {
    SimulatedMember frozen = cluster.followers().get(0);
    frozen.freeze();
    process.front().offer(List.of(frozen));
    var start = cluster.now();

    try (Connection connection = process.connect(Connection.builder())) {
      CompletableFuture<?> read = KvClient.over(connection).async().get("key");
      cluster.runUntil("the unlucky connections", () -> process.front().dialed() == unlucky);
      process.front().offer(List.of(cluster.leader()));
      cluster.runUntil("connected", () -> isConnected(connection));

      assertThat(cluster.now().minus(start)).isLessThan(ofMillis(millis));
      cluster.await(read);
    }
  }

  @Test
  void connectsToMembersThatAreMerelySlowWithFewConnections() {
    cluster.members().forEach(member -> member.delayClients(ofSeconds(4)));

    try (Connection connection = process.connect(Connection.builder())) {
      assertThat(cluster.runUntil("connected", () -> isConnected(connection)))
          .isLessThan(ofMillis(9_500));
      assertThat(process.front().dialed()).isLessThanOrEqualTo(10);
    }
  }

  @Test
  void opensOnlyTwoSpareConnectionsIfNoMemberResponds() {
    cluster.members().forEach(SimulatedMember::freeze);

    try (Connection connection = process.connect(Connection.builder())) {
      cluster.advance(ofMinutes(2));
      int dialed = process.front().dialed();
      cluster.advance(ofMinutes(2));

      assertThat(isConnected(connection)).isFalse();
      assertThat(dialed).as("six, one in 12 s, and the spares").isLessThanOrEqualTo(6 + 10 + 2);
      assertThat(process.front().dialed() - dialed).as("one in 12 s").isLessThanOrEqualTo(10);
    }
  }

  @Test
  void eachOutageHasItsOwnSpareConnections() {
    try (Connection connection = process.connect(Connection.builder())) {
      for (int outage = 0; outage < 2; outage++) {
        int before = process.front().dialed();
        cluster.members().forEach(SimulatedMember::freeze);
        process.links().forEach(NetworkLink::cut);
        cluster.advance(ofSeconds(10));
        assertThat(process.front().dialed() - before).isBetween(8, 9);

        cluster.members().forEach(SimulatedMember::heal);
        cluster.advance(ofMinutes(5));
        assertThat(isConnected(connection)).isTrue();
      }
    }
  }

  private static boolean isConnected(Connection connection) {
    return connection.endpoints().stream().anyMatch(each -> each.state() == State.CONNECTED);
  }
}
