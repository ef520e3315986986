package dev.rondo.etcd.balancing;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time where a read goes that is stuck at its member. */
class StuckReadTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void movesToTheMemberThatHasAnsweredTheProbe(long seed) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      var inTurn = Connection.builder().policy(PickPolicy.ROUND_ROBIN);
      AsyncKvClient kv = KvClient.over(cluster.connect(cluster.newProcess(), inTurn)).async();
      cluster.followers().forEach(member -> member.lag(ofHours(1)));
      KvClient.over(cluster.connect()).put("key", "value");

      var reads = Stream.generate(() -> kv.get("key")).limit(12).toList();
      cluster.advance(ofMillis(300));

      assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void doesNotFailOverIfTheOnlyEvidenceOfAQuorumPredatesTheProbes(long seed) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      List<ConnectionEvent> events = new ArrayList<>();
      var quickest = Connection.builder().policy(PickPolicy.QUICKEST).listener(events::add);
      KvClient kv = KvClient.over(cluster.connect(cluster.newProcess(), quickest));
      cluster.followers().forEach(member -> member.fixElectionTimeout(20));
      for (int i = 0; i < 100; i++) {
        kv.get("key");
      }
      cluster.advance(ofSeconds(5));
      kv.put("key", "value");

      cluster.leader().isolate();
      var reads = Stream.generate(() -> kv.async().get("key")).limit(3).toList();
      cluster.advance(ofMillis(1_500));

      assertThat(reads).noneMatch(CompletableFuture::isDone);
      assertThat(events).noneMatch(ConnectionEvent.Rotated.class::isInstance);
    }
  }

  /** A probe then times out just when the others refuse theirs, because the leader has changed. */
  @ParameterizedTest
  @ValueSource(ints = {1_000, 1_025, 1_050, 1_075, 1_100, 1_150})
  void failsOverFromAnIsolatedLeaderSoonAfterTheElection(int electionMillis) {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      var inTurn = Connection.builder().policy(PickPolicy.ROUND_ROBIN);
      AsyncKvClient kv = KvClient.over(cluster.connect(cluster.newProcess(), inTurn)).async();
      SimulatedMember next = cluster.followers().get(0);
      cluster.members().forEach(member -> member.fixElectionTimeout(100));
      cluster.leader().isolate();
      var reads = Stream.generate(() -> kv.get("key")).limit(3).toList();
      cluster.advance(ofMillis(electionMillis));

      cluster.consensus().elect(next);
      cluster.advance(ofMillis(300));

      assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
    }
  }

  @Test
  void failsOverFromAHungMemberEvenIfItAnsweredAnEmptyTransaction() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      var inTurn = Connection.builder().policy(PickPolicy.ROUND_ROBIN);
      Connection connection = cluster.connect(cluster.newProcess(), inTurn);
      AsyncKvClient kv = KvClient.over(connection).async();
      cluster.followers().get(0).lag(ofHours(1));
      KvClient.over(cluster.connect()).put("key", "value");
      var reads = Stream.generate(() -> kv.get("key")).limit(3).toList();
      cluster.advance(ofMillis(800));

      Calls calls = Calls.over(connection);
      for (int i = 0; i < 3; i++) { // one for each member
        cluster.await(calls.call(Rpcs.Kv.SPACE_CHECK, TxnRequest.getDefaultInstance(), ok -> true));
      }
      cluster.advance(ofMillis(350));

      assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
    }
  }

  /** It would otherwise wait there for etcd's timeout of 7 s. */
  @Test
  void failsOverAgainIfTheSecondMemberAlsoHangs() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      var inTurn = Connection.builder().policy(PickPolicy.ROUND_ROBIN);
      AsyncKvClient kv = KvClient.over(cluster.connect(cluster.newProcess(), inTurn)).async();
      KvClient writer = KvClient.over(cluster.connect());
      cluster.followers().get(0).lag(ofHours(1));
      writer.put("key", "value");
      var reads = Stream.generate(() -> kv.get("key")).limit(30).toList();

      cluster.advance(ofMillis(210)); // until just before they move
      cluster.followers().get(1).lag(ofHours(1));
      writer.put("key", "value");

      assertThat(cluster.time(() -> reads.forEach(cluster::await)))
          .isBetween(ofSeconds(2), ofMillis(2_200));
    }
  }
}
