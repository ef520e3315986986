package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests on simulated time a member that sees no leader when the client connects, as just after a
 * restart or a freeze.
 */
class LeaderlessMemberTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedMember follower = cluster.followers().get(0);
  private final SimulatedReaders readers = new SimulatedReaders(cluster);
  private AsyncKvClient kv;

  @BeforeEach
  void connect() {
    follower.isolate();
    cluster.advance(ofSeconds(3));
    kv = KvClient.over(cluster.connect()).async();
  }

  @ParameterizedTest
  @CsvSource({"0, 200", "100, 200", "500, 350", "4000, 1200", "10000, 1200"})
  void getsNoReadsUntilSoonAfterItHasFoundTheLeader(int leaderlessMillis, int backMillis) {
    int index = cluster.members().indexOf(follower);
    readers.start(1, () -> kv.get("key"));
    assertThat(readers.during(ofMillis(leaderlessMillis)).received().get(index)).isZero();

    follower.heal();

    assertThat(readers.during(ofMillis(backMillis)).received().get(index)).isPositive();
  }

  @Test
  void isProbedAboutOnceASecondByABusyClient() {
    readers.start(1, () -> kv.get("key")).during(ofSeconds(5));
    int before = follower.load().probes();

    cluster.advance(ofSeconds(10));

    assertThat(follower.load().probes() - before).isLessThanOrEqualTo(20);
  }
}
