package dev.rondo.etcd.kv.slow;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.slow.SimulatedReaders.Period;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time what becomes of writes when the leader loses its peers. */
class IsolatedLeaderTimingTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void newWritesAreHeldUntilTheNextLeaderTakesThem(long seed) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      AsyncKvClient kv = KvClient.over(cluster.connect()).async();
      cluster.leader().isolate();
      var doomed = kv.put("first", "value");
      cluster.advance(ofMillis(400));

      List<CompletableFuture<?>> later = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        later.add(kv.put("later", "value"));
        cluster.advance(ofMillis(50));
      }
      cluster.advance(ofSeconds(2));

      assertThat(doomed).isCompletedExceptionally();
      assertThat(later).allSatisfy(write -> assertThat(write).isCompleted());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aWriteThatItHasTakenEndsASecondAfterTheElection(long seed) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      AsyncKvClient kv = KvClient.over(cluster.connect()).async();
      SimulatedMember old = cluster.leader();
      old.isolate();
      var write = kv.put("key", "value");

      cluster.runUntil(
          "another member leads",
          () -> cluster.consensus().leader().filter(now -> !now.equals(old)).isPresent());
      Duration took = cluster.runUntil("the write has ended", write::isDone);

      assertThat(took).isBetween(ofMillis(950), ofMillis(1_100));
      assertThat(catchThrowable(write::join))
          .cause()
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("the member has no quorum");
    }
  }

  @Test
  void aWriteOfAJetcdProgramWaitsForEtcdsTimeout() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      var asJetcd = new DropInSettings(ofSeconds(40), ofSeconds(30), null, time -> code -> false);
      var builder = Connection.builder().dropIn(asJetcd).calls(call -> call.dropIn(true));
      AsyncKvClient kv = KvClient.over(cluster.connect(cluster.newProcess(), builder)).async();
      cluster.leader().isolate();

      var write = kv.put("key", "value");

      assertThat(cluster.runUntil("the write has ended", write::isDone))
          .isGreaterThan(ofSeconds(7));
    }
  }

  @Test
  void aWriteWaitsWhileNoMemberHasAQuorum() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      AsyncKvClient kv = KvClient.over(cluster.connect()).async();
      cluster.members().forEach(SimulatedMember::isolate);

      var write = kv.put("key", "value");

      assertThat(cluster.runUntil("the write has ended", write::isDone))
          .isGreaterThan(ofSeconds(7));
    }
  }

  @Test
  void heldWritesGoOnAtOnceIfTheLeaderFindsItsPeersAgain() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      AsyncKvClient kv = KvClient.over(cluster.connect()).async();
      SimulatedMember leader = cluster.leader();
      leader.isolate();
      var first = kv.put("first", "value");
      cluster.advance(ofMillis(500));
      var held = kv.put("held", "value");

      leader.heal();
      Duration took = cluster.time(() -> cluster.await(held));

      assertThat(took).isLessThan(ofMillis(160));
      assertThat(first).isCompleted();
    }
  }

  @Test
  void aLeaderThatIsOnlySlowLosesNoWriteAndSoonHoldsNoneBack() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      AsyncKvClient kv = KvClient.over(cluster.connect()).async();
      cluster.leader().lag(ofMillis(600));
      var writers = new SimulatedReaders(cluster).start(8, () -> kv.put("key", "value"));
      cluster.advance(ofSeconds(5));

      Period period = writers.during(ofSeconds(10));
      writers.stop();

      assertThat(period.percentile(99)).isLessThan(ofMillis(615));
    }
  }
}
