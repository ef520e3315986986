package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests on simulated time how late an event is whose follower fails, at any moment of a heartbeat.
 */
@ParameterizedClass(name = "{0}")
@EnumSource
class WatchFailoverTest {
  private static final int MOMENTS = 12;

  @Parameter FollowerFault fault;

  @Test
  void aClientThatOnlyWatchesGetsItsEventWithinASecondAndAHalf() {
    assertThat(longestDelay(Connection::builder, /* readsPerSecond= */ 0))
        .isLessThan(ofMillis(1_400));
  }

  @Test
  void aFasterHeartbeatShortensTheEventDelay() {
    assertThat(longestDelay(() -> Connection.builder().heartbeat(ofMillis(250)), 0))
        .isLessThan(ofMillis(500));
  }

  @Test
  void frequentReadsShortenTheEventDelay() {
    assertThat(longestDelay(Connection::builder, /* readsPerSecond= */ 20))
        .isLessThan(ofMillis(450));
  }

  /** Also checks that each change arrives once, and that the watch moves once and stays there. */
  private Duration longestDelay(
      Supplier<ConnectionBuilder<Connection>> builder, int readsPerSecond) {
    List<Duration> delays = new ArrayList<>();
    for (int moment = 0; moment < MOMENTS; moment++) {
      try (SimulatedCluster cluster = new SimulatedCluster(moment)) {
        SimulatedMember follower = cluster.followers().get(0);
        KvClient writer = KvClient.over(cluster.connect());
        TimedWatcher watcher = TimedWatcher.at(follower, cluster, builder);
        if (readsPerSecond > 0) {
          Calls.over(watcher.connection)
              .scheduler()
              .every(
                  ofMillis(1_000 / readsPerSecond),
                  Runnable::run,
                  () -> {
                    var unused = watcher.kv.async().get("other");
                  });
        }
        cluster.advance(ofMillis(2_000 + moment * 97));

        fault.begin(follower);
        List<Long> written = new ArrayList<>();
        for (int i = 0; i < 15; i++) {
          written.add(TimedWatcher.change(cluster, writer));
          cluster.advance(ofMillis(200));
        }
        follower.heal();
        cluster.advance(ofSeconds(3));

        assertThat(watcher.revisions).isEqualTo(written);
        assertThat(watcher.moves()).isOne();
        assertThat(watcher.events)
            .contains(
                new ConnectionEvent.Rotated(
                    "watch", Endpoint.parse(follower.endpoint()), Code.UNAVAILABLE));
        assertThat(follower.watchedKeys()).isEmpty();
        delays.add(watcher.longestDelay());
      }
    }
    return Collections.max(delays);
  }

  @Test
  void failoversOfManyClientsAreSpreadOverTheOtherMembersAndOverTime() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      SimulatedMember follower = cluster.followers().get(0);
      KvClient writer = KvClient.over(cluster.connect());
      List<TimedWatcher> fleet =
          Stream.generate(() -> TimedWatcher.at(follower, cluster, Connection::builder))
              .limit(30)
              .toList();
      cluster.advance(ofSeconds(30));

      fault.begin(follower);
      TimedWatcher.change(cluster, writer);
      cluster.advance(ofSeconds(2));

      assertThat(fleet).allMatch(each -> each.revisions.size() == 1);
      assertThat(List.of(cluster.leader(), cluster.followers().get(1)))
          .allSatisfy(member -> assertThat(member.watchedKeys()).hasSizeBetween(8, 22));
      var byTenthOfASecond =
          Collectors.groupingBy(
              (TimedWatcher each) -> each.longestDelay().toMillis() / 100, Collectors.counting());
      assertThat(fleet.stream().collect(byTenthOfASecond).values())
          .allMatch(clients -> clients <= 12);
    }
  }

  @Test
  void aWaiterGetsTheLockWithinASecondAndAHalfIfItsWatchedMemberFails() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      SimulatedMember follower = cluster.followers().get(0);
      HeldLock held = CoordinationClient.over(cluster.connect()).lock("job").acquire(ofSeconds(1));
      TimedWatcher waiter = TimedWatcher.at(follower, cluster, Connection::builder);
      var acquired =
          CoordinationClient.over(waiter.connection).lock("job").acquireAsync(ofMinutes(1));
      cluster.advance(ofSeconds(2));
      assertThat(follower.watchedKeys()).anyMatch(key -> key.startsWith("job/"));

      fault.begin(follower);
      held.close();

      assertThat(cluster.time(() -> cluster.await(acquired))).isLessThan(ofMillis(1_400));
    }
  }
}
