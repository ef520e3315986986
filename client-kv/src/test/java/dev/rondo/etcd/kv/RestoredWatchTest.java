package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoredWatchTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aWatchGetsNoChangeOfTheRestoredStoreBeforeItsResync(long seed) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      SimulatedProcess process = cluster.newProcess();
      KvClient watching = KvClient.over(cluster.connect(process, Connection.builder()));
      KvClient writing = KvClient.over(cluster.connect());
      List<WatchEvent> seen = new ArrayList<>();
      ConsensusModel.Backup empty = cluster.consensus().backup();
      watching.watch(
          KeyRange.prefix("key"),
          watch -> watch.resyncWhenCompacted(),
          batch -> seen.addAll(batch.events()));
      watching.put("key", "old");
      watching.get("key");
      cluster.advance(Duration.ofSeconds(1));
      seen.clear();

      process.pause();
      cluster.restore(empty);
      writing.put("key1", "at a revision that the watch has had");
      writing.put("key2", "at its next revision");
      // Together with the put below, the lag makes linearizable reads wait.
      cluster.members().forEach(member -> member.lag(Duration.ofSeconds(1)));
      var unused = writing.async().put("other", "to apply");
      cluster.advance(Duration.ofMillis(20));
      process.resume();
      cluster.advance(Duration.ofSeconds(5));

      assertThat(seen).noneMatch(WatchEvent.Change.class::isInstance);
      assertThat(seen)
          .last()
          .isInstanceOfSatisfying(
              WatchEvent.Resynced.class, page -> assertThat(page.kvs()).hasSize(2));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void aWatchAtALaggingMemberDoesNotWaitBecauseOfItsShortTimeout(long seed) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      SimulatedProcess process = cluster.newProcess();
      KvClient kv = KvClient.over(cluster.connect(process, Connection.builder()));
      kv.watch(KeyRange.key("other"), batch -> {}); // opens the stream that all watches share
      cluster.advance(Duration.ofSeconds(1));
      cluster.followers().forEach(member -> member.lag(Duration.ofMillis(100)));
      Revision next = kv.put("key", "first").header().revision().next();
      List<WatchEvent> seen = new ArrayList<>();

      kv.with(call -> call.timeout(Duration.ofMillis(10)))
          .watch(
              KeyRange.key("key"),
              watch -> watch.startRevision(next),
              batch -> seen.addAll(batch.events()));
      kv.put("key", "second");

      assertThat(cluster.runUntil("it is seen", () -> !seen.isEmpty()))
          .isLessThan(Duration.ofMillis(300));
    }
  }
}
