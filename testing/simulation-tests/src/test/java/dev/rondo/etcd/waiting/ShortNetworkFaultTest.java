package dev.rondo.etcd.waiting;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time the faults of the network and the CPU on the application's side. */
class ShortNetworkFaultTest {
  private SimulatedCluster cluster;
  private SimulatedProcess process;
  @AutoClose private Etcd etcd;

  private static ClusterSetup setup(int members) {
    return new ClusterSetup("3.7.4", members, Integer.MAX_VALUE, Optional.empty());
  }

  private void start(int members, long seed) {
    cluster = new SimulatedCluster(new EventLoop(seed), setup(members));
    process = cluster.newProcess();
    etcd = process.connect(Etcd.builder());
    cluster.advance(ofSeconds(1));
  }

  private TimedPuts startPuts(Duration interval) {
    TimedPuts puts = new TimedPuts(cluster, process, etcd.kv(), interval);
    cluster.advance(ofSeconds(1));
    return puts;
  }

  private void loseNetworkFor(Duration time) {
    process.links().forEach(link -> link.packetLoss().dropAllFor(time));
    cluster.advance(time);
  }

  @ParameterizedTest
  @CsvSource({"3, 800", "3, 2500", "3, 3500", "3, 4500", "3, 6000", "1, 3500", "1, 4500"})
  void noPutFailsInANetworkOutage(int members, int millis) {
    start(members, 1);
    TimedPuts puts = startPuts(ofMillis(100));

    loseNetworkFor(ofMillis(millis));

    assertThat(puts.stop()).isEmpty();
  }

  /** The client disconnects from all members, and must not take their reports for an election. */
  @ParameterizedTest
  @ValueSource(ints = {3_500, 4_500, 6_000})
  void noPutFailsInANetworkOutageWithoutAConnectionToTheLeader(int millis) {
    cluster = new SimulatedCluster(new EventLoop(1), setup(3));
    process = cluster.newProcess();
    process.link(cluster.leader()).block();
    etcd = process.connect(Etcd.builder());
    cluster.advance(ofSeconds(1));
    TimedPuts puts = startPuts(ofMillis(100));

    loseNetworkFor(ofMillis(millis));

    assertThat(puts.stop()).isEmpty();
  }

  /** The lease is renewed about every 3.2 s, so these outages begin at all points in between. */
  @ParameterizedTest
  @ValueSource(ints = {0, 500, 1_000, 1_500, 2_000, 2_400, 2_800, 2_900, 3_000, 3_100, 3_200})
  void aLockSurvivesANetworkOutageOfFourAndAHalfSeconds(int afterMillis) {
    start(3, afterMillis);
    HeldLock lock = etcd.coordination().lock("lock").acquire(ofSeconds(1));
    cluster.advance(ofMillis(afterMillis));

    loseNetworkFor(ofMillis(4_500));
    cluster.advance(ofSeconds(10));

    assertThat(lock.isHeld()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {700, 1_300})
  void noPutFailsIfThePathToTheLeaderStalls(int millis) {
    start(3, 1);
    TimedPuts puts = startPuts(ofMillis(100));

    for (int i = 0; i < 6; i++) {
      process.link(cluster.leader()).packetLoss().dropAllFor(ofMillis(millis));
      cluster.advance(ofSeconds(4));
    }

    assertThat(puts.stop()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void noPutFailsAtFivePercentPacketLoss(long seed) {
    start(3, seed);
    TimedPuts puts = startPuts(ofMillis(50));

    process.links().forEach(link -> link.packetLoss().setRate(0.05));
    cluster.advance(ofSeconds(40));

    assertThat(puts.stop()).isEmpty();
  }

  @Test
  void afterALongOutageAPutWaitsOnlyALimitedTimeForALeaderThatStaysUnreachable() {
    start(3, 1);
    process.links().forEach(NetworkLink::block);
    var put =
        etcd.kv().async().with(call -> call.timeout(Duration.ofMinutes(15))).put("key", "value");
    cluster.advance(Duration.ofMinutes(5));

    cluster.followers().forEach(follower -> process.link(follower).heal());

    assertThat(cluster.runUntil("the put has failed", put::isCompletedExceptionally))
        .isBetween(ofSeconds(15), ofSeconds(17));
  }

  @Test
  void aClientThatRunsOnlyAFifthOfTheTimeFailsOverFromAFrozenLeader() {
    start(3, 1);
    cluster.leader().freeze();
    var read = etcd.kv().async().get("key");
    var write = etcd.kv().async().with(call -> call.exactlyOnce(true)).put("key", "value");

    starveFor(ofSeconds(5));

    assertThat(read).isCompleted();
    assertThat(write).isCompleted();
  }

  @Test
  void aClientThatRunsOnlyAFifthOfTheTimeKeepsItsHealthyMembers() {
    start(3, 1);
    TimedPuts puts = startPuts(ofMillis(20));
    int dialed = process.front().dialed();

    starveFor(ofSeconds(60));

    assertThat(puts.stop()).isEmpty();
    assertThat(process.front().dialed()).isEqualTo(dialed);
  }

  private void starveFor(Duration time) {
    for (long left = time.toMillis(); left > 0; left -= 150) {
      process.pause();
      cluster.advance(ofMillis(120));
      process.resume();
      cluster.advance(ofMillis(30));
    }
  }
}
