package dev.rondo.etcd.balancing;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time when a watch stays where it is, and what the verdicts are meanwhile. */
class StayingWatchTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedMember follower = cluster.followers().get(0);
  private final KvClient writer = KvClient.over(cluster.connect());
  private final TimedWatcher watcher = TimedWatcher.at(follower, cluster, Connection::builder);

  private SimulatedMember host() {
    return cluster.members().stream()
        .filter(member -> !member.watchedKeys().isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private void writeFor(Duration time) {
    for (long i = 0; i < time.toMillis() / 100; i++) {
      var unused = writer.async().put("other", "value");
      cluster.advance(ofMillis(100));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "FROZEN, NOT_CONNECTED, no response",
    "ISOLATED, ISOLATED, 'it sees no leader, while another member has a quorum'",
    "TWO_SECONDS_BEHIND, BEHIND, reads are overdue at this member but not at others"
  })
  void theStatusReportsTheVerdictAndItsReasonUntilTheMemberRecovers(
      FollowerFault fault, MemberVerdict verdict, String reason) {
    fault.begin(follower);
    writeFor(ofSeconds(6));

    assertThat(watcher.verdict(follower)).isEqualTo(verdict);
    assertThat(watcher.status(follower).reason()).contains(reason);
    assertThat(watcher.verdict(cluster.leader())).isEqualTo(MemberVerdict.HEALTHY);

    follower.heal();
    cluster.advance(ofSeconds(4));

    assertThat(watcher.verdict(follower)).isEqualTo(MemberVerdict.HEALTHY);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 200, 400, 600, 800})
  void doesNotFailOverDuringAnElection(int millis) {
    cluster.advance(ofMillis(2_000 + millis));

    cluster.leader().kill();
    cluster.advance(ofSeconds(10));

    assertThat(watcher.moves()).isZero();
  }

  @Test
  void doesNotFailOverWithoutAQuorumUntilEtcdClosesTheStream() {
    List<WatchState> states = new ArrayList<>();
    watcher.watch.onStateChange(states::add);
    List<SimulatedMember> others = List.of(cluster.leader(), cluster.followers().get(1));

    others.forEach(SimulatedMember::isolate);
    cluster.advance(ofMillis(3_500));

    assertThat(watcher.moves()).isZero();
    assertThat(watcher.connection.endpoints())
        .allMatch(each -> each.verdict() == MemberVerdict.NO_QUORUM);

    cluster.advance(ofSeconds(10));
    others.forEach(SimulatedMember::heal);
    cluster.advance(ofSeconds(5));

    assertThat(states)
        .containsExactly(WatchState.STALE, WatchState.DISCONNECTED, WatchState.ACTIVE);
  }

  @ParameterizedTest
  @ValueSource(ints = {300, 3_000})
  void doesNotFailOverWhileAllMembersLag(int millis) {
    cluster.members().forEach(member -> member.lag(ofMillis(millis)));

    writeFor(ofSeconds(30));

    assertThat(watcher.moves()).isZero();
  }

  @Test
  void doesNotFailOverWhileTheOtherMembersAreFrozenAndMarksThemNotConnected() {
    List<SimulatedMember> others = List.of(cluster.leader(), cluster.followers().get(1));

    others.forEach(SimulatedMember::freeze);
    cluster.advance(ofSeconds(3));

    assertThat(watcher.moves()).isZero();
    assertThat(others).map(watcher::verdict).containsOnly(MemberVerdict.NOT_CONNECTED);
  }

  @Test
  void doesNotFailOverBecauseOfClientProcessPauses() {
    for (int i = 0; i < 100; i++) {
      watcher.process.pause();
      cluster.advance(ofMillis(400));
      watcher.process.resume();
      cluster.advance(ofMillis(70));
    }

    assertThat(watcher.moves()).isZero();
    assertThat(watcher.watch.state()).isEqualTo(WatchState.ACTIVE);
  }

  @Test
  void backsOffFailoversIfEachMemberThatServesTheWatchStalls() {
    stallItsMemberForHalfAMinute();
    long first = watcher.moves();

    stallItsMemberForHalfAMinute();

    assertThat(first).isBetween(3L, 8L);
    assertThat(watcher.moves() - first).isLessThanOrEqualTo(2);
  }

  private void stallItsMemberForHalfAMinute() {
    for (int i = 0; i < 60; i++) {
      cluster.runUntil(
          "the watch is at a member", () -> watcher.watch.state() == WatchState.ACTIVE);
      SimulatedMember host = host();
      cluster
          .members()
          .forEach(
              member -> member.delayPeers(member.equals(host) ? ofMillis(900) : Duration.ZERO));
      cluster.advance(ofMillis(500));
    }
  }

  @Test
  void aCacheWithACompactedRevisionReloadsOnceItsMemberIsStale() {
    KeyCache cache = watcher.kv.cache(TimedWatcher.RANGE);
    watcher.watch.close();
    writer.put("other", "first");
    cluster.consensus().compact(writer.put("other", "second").header().revision().value());
    cluster.advance(ofMillis(1_150)); // until just after the first heartbeat

    follower.lag(ofHours(1));
    TimedWatcher.change(cluster, writer);

    assertThat(cluster.runUntil("it has the change", () -> cache.get("config/key").isPresent()))
        .isBetween(ofSeconds(2), ofMillis(4_500));
  }

  /** This version gets no progress request, whose response would show that it has caught up. */
  @Test
  void delaysFailoverWhileItReplaysALongHistory() {
    try (var old = new SimulatedCluster(new EventLoop(1), "3.4.23")) {
      SimulatedMember host = old.followers().get(0);
      KvClient other = KvClient.over(old.connect());
      TimedWatcher staying = TimedWatcher.at(host, old, Connection::builder);
      for (int i = 0; i < 1_000; i++) {
        other.put("other", "value");
      }
      host.lag(ofHours(1));
      Watch resumed =
          staying.kv.watch(
              TimedWatcher.RANGE, options -> options.startRevision(Revision.of(2)), batch -> {});

      other.put("other", "not applied");
      old.advance(ofSeconds(4));
      assertThat(staying.moves()).isZero();
      old.advance(ofSeconds(4));

      assertThat(staying.moves()).isOne();
      assertThat(resumed.end()).isEmpty();
    }
  }

  @Test
  void leaseRenewalsDoNotFailOverFromALaggingLeader() {
    LeaseClient.over(watcher.connection).keep(ofSeconds(10));
    SimulatedMember leader = cluster.leader();

    leader.delayPeers(ofMillis(600));
    cluster.advance(ofSeconds(30));

    assertThat(leader.renewals()).isGreaterThan(4);
    assertThat(cluster.followers()).allMatch(member -> member.renewals() == 0);
  }
}
