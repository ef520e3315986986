package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancing.SimulatedReaders.Period;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
  @CsvSource({
    "990, DEADLINE_EXCEEDED, context deadline exceeded",
    "990, UNKNOWN, context deadline exceeded", // etcd 3.4
    "300, UNKNOWN, context deadline exceeded", // behind a proxy that shortens deadlines
    "990, CANCELLED, RST_STREAM closed stream. HTTP/2 error code: CANCEL",
    "990, UNAVAILABLE, etcdserver: request timed out",
    "500, UNAVAILABLE, HTTP status code 504"
  })
  void writesStayHeldIfEtcdOrAProxyTimesOutThePendingQuorumProbe(
      int millis, Status.Code code, String text) {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      AsyncKvClient kv = KvClient.over(cluster.connect()).async();
      cluster.members().forEach(member -> member.fixElectionTimeout(19));
      cluster.advance(ofMillis(200));
      cluster.leader().failReadsAfter(ofMillis(millis), code.toStatus().withDescription(text));
      cluster.leader().isolate();
      var doomed = kv.put("first", "value");
      cluster.advance(ofMillis(400));

      var held = kv.put("held", "value");
      cluster.advance(ofSeconds(4));

      assertThat(doomed).isCompletedExceptionally();
      assertThat(held).isCompleted();
    }
  }

  @Test
  void writesAreNotHeldIfAProxyRejectsAllProbes() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      AsyncKvClient kv = KvClient.over(cluster.connect()).async();
      SimulatedMember leader = cluster.leader();
      leader.failReadsAfter(Duration.ZERO, Status.UNAVAILABLE);
      leader.lag(ofSeconds(2));
      var overdue = kv.put("first", "value");
      cluster.advance(ofMillis(500));

      Duration took = cluster.time(() -> cluster.await(kv.put("second", "value")));

      assertThat(took).isLessThan(ofMillis(2_020));
      assertThat(overdue).isCompleted();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aWriteSentToTheIsolatedLeaderFailsASecondAfterTheElection(long seed) {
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
  void aWriteThroughTheJetcdBridgeWaitsForEtcdsTimeout() {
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
  void heldWritesAreSentAtOnceWhenThePartitionHeals() {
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
  void writesToAMerelySlowLeaderSucceedAndSoonAreNoLongerHeld() {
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
