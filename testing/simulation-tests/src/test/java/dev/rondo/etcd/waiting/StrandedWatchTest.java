package dev.rondo.etcd.waiting;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests on simulated time a quiet watch whose next revision has been compacted, so that it cannot
 * resume on another stream. Version 3.4.23 gets no progress requests that could advance the watch.
 */
class StrandedWatchTest {
  private final List<Revision> changes = new ArrayList<>();

  @AutoClose private SimulatedCluster cluster;
  private SimulatedProcess process;
  private SimulatedMember host; // serves the watch; a follower if there is one
  private KvClient writer;
  private Connection connection;
  private KvClient kv;
  private Watch watch;

  private void start(String version, int members) {
    var setup = new ClusterSetup(version, members, Integer.MAX_VALUE, Optional.empty());
    cluster = new SimulatedCluster(new EventLoop(1), setup);
    host = members == 1 ? cluster.leader() : cluster.followers().get(0);
    writer = KvClient.over(cluster.connect());
    do {
      process = cluster.newProcess();
      connection = cluster.connect(process, Connection.builder());
      kv = KvClient.over(connection);
      watch = kv.watch(KeyRange.key("quiet"), batch -> batch.events().forEach(this::received));
      if (host.watchedKeys().isEmpty()) {
        connection.close();
      }
    } while (host.watchedKeys().isEmpty());
    cluster.advance(ofSeconds(2));
  }

  private void received(WatchEvent event) {
    if (event instanceof WatchEvent.Put put) {
      changes.add(put.revision());
    }
  }

  private void compactAfter(int writes) {
    long revision = 0;
    for (int i = 0; i < writes; i++) {
      revision = writer.put("other", "value").header().revision().value();
    }
    cluster.consensus().compact(revision);
    cluster.advance(ofMillis(200));
  }

  /** Leaves the watch on a connection that the client has abandoned, but that works again. */
  private void strandAtRecoveredMember() {
    start("3.4.23", 3);
    compactAfter(5);
    host.freeze();
    cluster.advance(ofSeconds(5));
    host.heal();
    cluster.advance(ofSeconds(10));
    assertThat(host.watchedKeys()).containsExactly("quiet");
  }

  private void assertSurvives() {
    cluster.advance(ofSeconds(12));
    Revision change = writer.put("quiet", "changed").header().revision();
    cluster.advance(ofSeconds(3));

    assertThat(watch.end()).isEmpty();
    assertThat(changes).containsExactly(change);
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    cluster.advance(ofSeconds(5)); // for gRPC to close an in-process connection
    assertThat(process.link(host).connections()).as("the old connection is closed").isOne();
  }

  @ParameterizedTest
  @CsvSource({"3.7.4, 3, 6", "3.7.4, 1, 6", "3.4.23, 3, 6", "3.4.23, 1, 6", "3.4.23, 3, 120"})
  void survivesTheDefragmentationOfEachMember(String version, int members, int seconds) {
    start(version, members);
    compactAfter(5);

    for (SimulatedMember member : cluster.members()) {
      member.blockStore();
      cluster.advance(ofSeconds(seconds));
      member.heal();
      cluster.advance(ofSeconds(2));
    }

    assertSurvives();
  }

  @ParameterizedTest
  @CsvSource({"3.7.4, 1200", "3.7.4, 25000", "3.4.23, 1200", "3.4.23, 25000"})
  void survivesAPauseOfItsFollower(String version, int millis) {
    start(version, 3);
    compactAfter(5);

    host.freeze();
    for (int i = 0; i < 3; i++) {
      var unused = kv.async().get("key"); // one of these reads reveals the pause
    }
    cluster.advance(ofMillis(millis));
    host.heal();

    assertSurvives();
  }

  @ParameterizedTest
  @CsvSource({"3.7.4, 3", "3.7.4, 1", "3.4.23, 3"})
  void survivesANetworkOutageInWhichTheApplicationStartsAnotherWatch(String version, int members) {
    start(version, members);
    compactAfter(5);

    process.links().forEach(link -> link.packetLoss().dropAllFor(ofSeconds(8)));
    var other = kv.async().watch(KeyRange.key("new"), batch -> {});
    cluster.advance(ofSeconds(10));

    assertThat(other).isCompleted();
    assertSurvives();
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.7.4", "3.4.23"})
  void survivesAMemberThatLagsForAMinute(String version) {
    start(version, 3);
    host.lag(ofHours(1));
    compactAfter(5);

    cluster.advance(ofMinutes(1));
    assertThat(watch.state()).isEqualTo(WatchState.STALE);
    host.heal();

    assertSurvives();
  }

  @Test
  void isStaleWhileItsMemberIsSilentAndEndsAfterHalfAMinute() {
    start("3.7.4", 3);
    compactAfter(5);

    host.freeze();
    Duration untilStale = cluster.runUntil("it is stale", () -> watch.state() == WatchState.STALE);
    Duration untilEnd = cluster.runUntil("it has ended", () -> watch.end().isPresent());

    assertThat(untilStale).isLessThan(ofMillis(3_200));
    assertThat(untilStale.plus(untilEnd)).isBetween(ofSeconds(30), ofSeconds(33));
    assertThat(watch.end()).containsInstanceOf(WatchEnd.Compacted.class);
  }

  @Test
  void endsAfterFiveMinutesAtAMemberThatKeepsLagging() {
    start("3.7.4", 3);
    host.lag(ofHours(1));
    compactAfter(5);

    Duration took = cluster.runUntil("it has ended", () -> watch.end().isPresent());

    assertThat(took).isBetween(ofSeconds(299), ofSeconds(303));
    assertThat(watch.end()).containsInstanceOf(WatchEnd.Compacted.class);
  }

  @Test
  void becomesStaleAgainIfItsAbandonedConnectionStallsASecondTime() {
    strandAtRecoveredMember();
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    assertThat(watch.staleness()).isLessThan(ofSeconds(2));

    host.freeze();
    cluster.advance(ofMillis(3_200));

    assertThat(watch.state()).isEqualTo(WatchState.STALE);
    assertThat(cluster.runUntil("it has ended", () -> watch.end().isPresent()))
        .isLessThan(ofSeconds(31));
  }

  @Test
  void leavesItsAbandonedConnectionIfTheEndpointIsRemoved() {
    strandAtRecoveredMember();

    connection.replaceEndpoints(List.of(cluster.leader().endpoint()));
    cluster.advance(ofSeconds(1));

    assertThat(host.watchedKeys()).isEmpty();
  }

  @Test
  void leavesItsAbandonedConnectionIfTheMemberIsCorrupt() {
    strandAtRecoveredMember();

    cluster.consensus().raiseCorruptAlarm(host.id());
    cluster.advance(ofSeconds(70)); // an idle client polls for alarms once a minute

    assertThat(host.watchedKeys()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"3.7.4, true, 2500", "3.4.23, true, 2500", "3.4.23, false, 3500"})
  void aLockHolderIsNotStrandedAndLearnsThatItsKeyIsGone(
      String version, boolean isFrozen, int millis) {
    start(version, 3);
    HeldLock lock = CoordinationClient.over(connection).lock("lock").acquire(ofSeconds(1));
    cluster.advance(ofSeconds(2));
    if (!isFrozen) {
      host.lag(ofHours(1));
    }
    compactAfter(5);

    if (isFrozen) {
      host.freeze();
    }
    writer.delete(KeyRange.prefix("lock"));

    assertThat(cluster.runUntil("the lock is lost", () -> !lock.isHeld()))
        .isLessThan(ofMillis(millis));
  }

  @Test
  void aWatchThatCanResumeLeavesAFrozenMemberAlthoughLinearizableReadsAreSlow() {
    start("3.7.4", 3);
    cluster.members().forEach(member -> member.delayPeers(ofSeconds(9)));

    host.freeze();
    writer.put("quiet", "changed");

    assertThat(cluster.runUntil("it has the change", () -> !changes.isEmpty()))
        .isLessThan(ofMillis(2_600));
  }

  @Test
  void doesNotHoldBackTheOtherWatchesAndCachesOnItsStream() {
    start("3.7.4", 3);
    Watch busy = kv.watch(KeyRange.key("other"), batch -> {});
    KeyCache cache = kv.cache(KeyRange.key("cached"));
    compactAfter(5);

    host.freeze();
    Revision change = writer.put("other", "changed").header().revision();
    writer.put("cached", "changed");

    assertThat(cluster.runUntil("it has the change", () -> busy.revision().compareTo(change) >= 0))
        .isLessThan(ofMillis(1_500));
    assertThat(cluster.runUntil("it is cached", () -> cache.get("cached").isPresent()))
        .isLessThan(ofMillis(1_500));
    assertThat(watch.end()).isEmpty();
  }

  @Test
  void aWatchFailsOverIfTheCompactionIsExactlyAtItsNextRevision() {
    start("3.7.4", 3);
    compactAfter(1);

    host.freeze();
    writer.put("quiet", "changed");

    assertThat(cluster.runUntil("it has the change", () -> !changes.isEmpty()))
        .isLessThan(ofMillis(1_500));
  }

  @Test
  void doesNotDelayTheShutdownOfItsMember() {
    strandAtRecoveredMember();

    host.stop(Duration.ZERO);

    assertThat(cluster.runUntil("it has stopped", host::isDead)).isLessThan(ofMillis(100));
  }
}
