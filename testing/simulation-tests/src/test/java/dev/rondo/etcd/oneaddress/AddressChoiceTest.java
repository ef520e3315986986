package dev.rondo.etcd.oneaddress;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.simulation.network.SimulatedFront;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time at which of a name's addresses the client looks for a missing member. */
class AddressChoiceTest {
  private static SimulatedCluster cluster(int seed, int members) {
    return new SimulatedCluster(new EventLoop(seed), setup(members));
  }

  private static ClusterSetup setup(int members) {
    return new ClusterSetup("3.7.4", members, Integer.MAX_VALUE, Optional.empty());
  }

  /** Returns the address at which {@code addDeadAddresses(1)} refuses connections. */
  private static SocketAddress deadAddress(SimulatedCluster cluster) {
    SimulatedFront name = cluster.newProcess(Addressing.NAME).front();
    name.addDeadAddresses(1);
    return name.lookUp("any").get(0);
  }

  private static int members(Connection connection) {
    return connection.endpoints().get(0).members().size();
  }

  /** The backoff doubles, so the next try may take about as long as the fault has lasted. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void findsTheLeaderAmongFiveAddressesAtTheFirstTryAfterAFault(int seed) {
    try (SimulatedCluster cluster = cluster(seed, 5)) {
      SimulatedProcess process = cluster.newProcess(Addressing.NAME);
      try (Connection connection = process.connect(Connection.builder())) {
        cluster.runUntil("all are found", () -> members(connection) == 5);
        SimulatedMember leader = cluster.leader();
        SimulatedMember nobody = ConsensusModel.foreign(cluster.loop(), setup(1)).members().get(0);
        nobody.kill();

        for (Duration fault : List.of(ofSeconds(6), ofSeconds(15))) {
          cluster.advance(ofMinutes(10));
          process.route(leader.endpoint(), nobody); // refuses connections
          cluster.advance(fault);
          assertThat(members(connection)).isEqualTo(4);
          process.route(leader.endpoint(), leader);

          assertThat(cluster.runUntil("the leader is found", () -> members(connection) == 5))
              .isLessThan(fault.multipliedBy(3).dividedBy(2));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void findsAllMembersBehindALoadBalancerWhoseOtherAddressIsDead(int seed) {
    try (SimulatedCluster cluster = cluster(seed, 3)) {
      SimulatedProcess process = cluster.newProcess(Addressing.CONNECTIONS);
      process.front().goRound();
      process.front().addDeadAddresses(1);
      var addresses = List.of(process.front().lookUp("127.0.0.100").get(0), deadAddress(cluster));
      process.setDns(endpoint -> CompletableFuture.completedFuture(addresses));
      try (Connection connection = process.connect(Connection.builder())) {
        assertThat(cluster.runUntil("all are found", () -> members(connection) == 3))
            .isLessThan(ofSeconds(1));
      }
    }
  }
}
