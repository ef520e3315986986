package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.wire.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time that a client which makes calls keeps polling for alarms. */
class AlarmPollTest {
  private static final Duration READ_PAUSE = ofMillis(500);

  /** Returns a cluster that shows its status only to clients with a token. */
  private static SimulatedCluster withLogins(long seed) {
    var logins = new LoginSetup(ofMinutes(5), /* isJwt= */ false, /* isStrict= */ true);
    return new SimulatedCluster(new EventLoop(seed), ClusterSetup.of("3.7.4").withLogins(logins));
  }

  private static void readFor(Duration time, Etcd etcd, SimulatedCluster cluster) {
    for (long left = time.dividedBy(READ_PAUSE); left > 0; left--) {
      var unused = etcd.kv().async().get("key");
      cluster.advance(READ_PAUSE);
    }
  }

  private static void assertThatAnAlarmIsNoticed(Etcd etcd, SimulatedCluster cluster) {
    cluster.consensus().raiseCorruptAlarm(cluster.followers().get(0).id());
    readFor(ofSeconds(6), etcd, cluster);

    assertThat(etcd.maintenance().knownAlarms()).hasSize(1);
  }

  private static List<SimulatedMember> recordStatusRequests(SimulatedCluster cluster) {
    List<SimulatedMember> polled = new ArrayList<>();
    for (SimulatedMember member : cluster.members()) {
      member
          .load()
          .onRequest(
              request -> {
                if (request instanceof StatusRequest) {
                  polled.add(member);
                }
              });
    }
    return polled;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pollingResumesAfterAllStatusRequestsHaveTimedOut(boolean hasWatch) {
    try (SimulatedCluster cluster = withLogins(1)) {
      Etcd etcd = cluster.newProcess().connect(Etcd.builder().user("shop", "shop"));
      if (hasWatch) {
        etcd.kv().watch(TimedWatcher.RANGE, batch -> {});
      }
      readFor(ofSeconds(10), etcd, cluster);
      cluster.members().forEach(member -> member.delayClients(ofSeconds(4)));
      readFor(ofSeconds(30), etcd, cluster);
      cluster.members().forEach(member -> member.delayClients(Duration.ZERO));
      readFor(ofSeconds(10), etcd, cluster);

      assertThatAnAlarmIsNoticed(etcd, cluster);
    }
  }

  /** The first status request may reach a member that does not know the token yet. */
  @Test
  void pollingStartsBehindAnL7LoadBalancer() {
    for (int seed = 1; seed <= 20; seed++) {
      try (SimulatedCluster cluster = withLogins(seed)) {
        Etcd etcd =
            cluster.newProcess(Addressing.REQUESTS).connect(Etcd.builder().user("shop", "shop"));
        readFor(ofSeconds(10), etcd, cluster);

        assertThatAnAlarmIsNoticed(etcd, cluster);
      }
    }
  }

  @Test
  void theOtherMembersAreAskedTooWhileAllReadsGoToTheNearestMember() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      cluster.followers().forEach(member -> member.delayClients(ofMillis(40)));
      Etcd etcd = cluster.newProcess().connect(Etcd.builder());
      readFor(ofSeconds(10), etcd, cluster);
      List<SimulatedMember> polled = recordStatusRequests(cluster);

      readFor(ofSeconds(61), etcd, cluster);

      assertThat(polled).containsAll(cluster.members());
    }
  }

  @Test
  void withoutReadTimesThePollsRotateAmongTheMembers() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      Etcd etcd = cluster.newProcess().connect(Etcd.builder().policy(PickPolicy.ROUND_ROBIN));
      cluster.advance(ofSeconds(1));
      List<SimulatedMember> polled = recordStatusRequests(cluster);

      for (int i = 0; i < 30; i++) {
        etcd.kv().put("key", "value");
        cluster.advance(ofSeconds(1));
      }

      assertThat(polled).containsAll(cluster.members());
    }
  }
}
