package dev.rondo.etcd.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time what callers see of a leader that stops responding. */
class FrozenLeaderTest {
  /** The longest election timeout, a heartbeat, and the time to notice and to retry. */
  private static final Duration ELECTION = Duration.ofMillis(2_500);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void anExactlyOncePutIsAppliedOnceWithinTheTimeOfAnElection(long seed) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      KvClient kv = KvClient.over(cluster.connect()).with(settings -> settings.exactlyOnce(true));
      kv.put("key", "first");
      SimulatedMember leader = cluster.leader();

      leader.freeze();
      Duration took = cluster.time(() -> kv.put("key", "second"));
      kv.put("key", "third");
      leader.heal(); // it still has the first attempt
      cluster.advance(Duration.ofSeconds(10));

      assertThat(took).isBetween(Duration.ofMillis(900), ELECTION);
      assertThat(kv.get("key").orElseThrow().version()).isEqualTo(3);
    }
  }

  /** A quick election is over before anything else has made the frozen leader suspect. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aPutThatAFollowerHasForwardedInVainIsNotRetriedAtTheFrozenLeader(long seed) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      var process = cluster.newProcess();
      var builder = Connection.builder().policy(PickPolicy.ROUND_ROBIN).exactlyOnce();
      KvClient kv = KvClient.over(cluster.connect(process, builder));
      SimulatedMember frozen = cluster.leader();
      SimulatedMember next = cluster.followers().get(0);
      cluster.members().forEach(member -> member.fixElectionTimeout(member.equals(next) ? 10 : 19));
      cluster.advance(Duration.ofMillis(200));
      long writer;
      do { // until it is the followers' turn
        writer = kv.put("key", "before").header().memberId().value();
      } while (writer != frozen.id());

      frozen.freeze();
      var puts = Stream.generate(() -> kv.async().put("key", "lost")).limit(2).toList();
      cluster.runUntil(
          "another leads", () -> cluster.consensus().leader().filter(next::equals).isPresent());

      assertThat(cluster.runUntil("all have ended", () -> puts.stream().allMatch(Future::isDone)))
          .isLessThan(Duration.ofMillis(500));
      assertThat(puts).allSatisfy(put -> assertThat(put).isCompleted());
    }
  }

  @Test
  void writesGoThroughAFollowerIfTheNextLeaderIsSilentOnlyForThisClient() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      var process = cluster.newProcess();
      KvClient kv = KvClient.over(cluster.connect(process, Connection.builder()));
      SimulatedMember next = cluster.followers().get(0);
      cluster.members().forEach(member -> member.fixElectionTimeout(member.equals(next) ? 10 : 19));
      cluster.advance(Duration.ofMillis(200));
      cluster.leader().kill();
      cluster.advance(Duration.ofMillis(500));
      process.link(next).block();

      Duration took = cluster.time(() -> kv.put("key", "value"));

      assertThat(cluster.leader()).isEqualTo(next);
      assertThat(took).isLessThan(ELECTION);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aPlainPutFailsOnceANewLeaderIsElectedAndTheNextPutSucceedsAtOnce(PickPolicy policy) {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      KvClient kv =
          KvClient.over(cluster.connect(cluster.newProcess(), Connection.builder().policy(policy)));
      SimulatedMember frozen = cluster.leader();
      frozen.freeze();
      var puts = Stream.generate(() -> kv.async().put("key", "lost")).limit(6).toList();

      cluster.runUntil(
          "another leads",
          () -> cluster.consensus().leader().filter(next -> !next.equals(frozen)).isPresent());
      assertThat(puts).noneMatch(Future::isDone);
      Duration untilFailure =
          cluster.runUntil("a put has failed", () -> puts.stream().anyMatch(Future::isDone));

      // A simulated follower learns of the new leader late, and loses writes until then.
      Duration pause = Duration.ofMillis(policy == PickPolicy.ROUND_ROBIN ? 100 : 0);
      cluster.advance(pause);

      assertThat(untilFailure.plus(pause).plus(cluster.time(() -> kv.put("key", "next"))))
          .isLessThan(Duration.ofMillis(200));
    }
  }

  @Test
  void aPlainPutFailsAfterThreeRetransmissionsIfOnlyThisClientHasLostTheLeader() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      var process = cluster.newProcess();
      KvClient kv = KvClient.over(cluster.connect(process, Connection.builder()));
      process.link(cluster.leader()).block();

      var put = kv.async().put("key", "lost");

      assertThat(cluster.runUntil("the put has failed", put::isCompletedExceptionally))
          .isBetween(Duration.ofMillis(1_650), Duration.ofMillis(1_800));
    }
  }

  @Test
  void theSameSeedGivesTheSameTrace() {
    List<String> first = trace(1);

    assertThat(first).anyMatch(line -> line.contains("leads in term 102"));
    assertThat(trace(1)).isEqualTo(first);
    assertThat(trace(2)).isNotEqualTo(first);
  }

  private static List<String> trace(long seed) {
    SimulatedCluster cluster = new SimulatedCluster(seed);
    try (cluster) {
      KvClient kv = KvClient.over(cluster.connect()).with(settings -> settings.exactlyOnce(true));
      cluster.leader().freeze();
      kv.put("key", "value");
      kv.get("key");
    }
    return cluster.loop().trace().lines();
  }
}
