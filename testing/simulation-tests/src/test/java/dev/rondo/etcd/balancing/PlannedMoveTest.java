package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests on simulated time how a quiet watch leaves a connection that still works. */
class PlannedMoveTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedMember follower = cluster.followers().get(0);
  private final KvClient writer = KvClient.over(cluster.connect());
  private final TimedWatcher watcher = TimedWatcher.at(follower, cluster, Connection::builder);

  private void compactToHead() {
    writer.put("other", "first");
    cluster.consensus().compact(writer.put("other", "second").header().revision().value());
    cluster.advance(ofMillis(100));
  }

  private void assertMovedAndWorking() {
    cluster.advance(ofSeconds(1));
    long change = TimedWatcher.change(cluster, writer);
    cluster.advance(ofSeconds(1));
    assertThat(watcher.watch.end()).isEmpty();
    assertThat(watcher.moves()).isOne();
    assertThat(watcher.revisions).containsExactly(change);
  }

  @Test
  void watchesOfSeveralStreamsSurviveAndDoNotHoldUpTheShutdown() {
    List<Watch> others =
        Stream.generate(() -> watcher.kv.watch(TimedWatcher.RANGE, batch -> {}))
            .limit(300)
            .toList();
    compactToHead();

    watcher.process.link(follower).goAway();

    assertThat(cluster.runUntil("all have left", () -> follower.watchedKeys().isEmpty()))
        .isLessThan(ofMillis(10));
    assertMovedAndWorking();
    assertThat(others).allMatch(watch -> watch.state() == WatchState.ACTIVE);
  }

  @Test
  void aWatchSurvivesTheRemovalOfItsEndpoint() {
    compactToHead();

    watcher.connection.replaceEndpoints(List.of(cluster.leader().endpoint()));

    assertMovedAndWorking();
  }

  @Test
  void aWatchFromAFutureRevisionDoesNotBreakTheMoveOfAnotherWatch() {
    Watch future =
        watcher.kv.watch(
            TimedWatcher.RANGE, options -> options.startRevision(Revision.of(1_000)), batch -> {});
    compactToHead();
    watcher.kv.get("other");

    watcher.process.link(follower).goAway();

    assertMovedAndWorking();
    assertThat(future.state()).isEqualTo(WatchState.ACTIVE);
  }

  @Test
  void aWatchWaitsHalfASecondBeforeItMovesOffAnUnresponsiveMember() {
    watcher.process.link(follower).goAway();
    follower.freeze();

    assertThat(cluster.runUntil("it has left", () -> watcher.watch.state() != WatchState.ACTIVE))
        .isBetween(ofMillis(400), ofMillis(550));
    assertMovedAndWorking();
  }

  @Test
  void aWatchMovesOffACrashedMemberWithoutWaiting() {
    follower.kill();

    assertThat(cluster.runUntil("it has left", () -> watcher.watch.state() != WatchState.ACTIVE))
        .isLessThan(ofMillis(10));
  }

  @Test
  void aMoveDoesNotSkipAChangeThatTheOldMemberHasNotApplied() {
    follower.lag(ofSeconds(10));
    long change = TimedWatcher.change(cluster, writer);
    writer.put("other", "later");

    watcher.process.link(follower).goAway();
    cluster.advance(ofSeconds(1));

    assertThat(watcher.revisions).containsExactly(change);
  }
}
