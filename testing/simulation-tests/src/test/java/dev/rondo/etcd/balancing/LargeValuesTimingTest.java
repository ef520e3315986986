package dev.rondo.etcd.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time that large values get their time, and a silent member no more. */
class LargeValuesTimingTest {
  private static final String MEGABYTE = "x".repeat(1_000_000);
  private static final long MEGABIT = 125_000;

  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedProcess process = cluster.newProcess();
  private final List<ConnectionEvent> events = new ArrayList<>();
  private final KvClient kv =
      KvClient.over(cluster.connect(process, Connection.builder().listener(events::add)))
          .with(call -> call.timeout(Duration.ofMinutes(1)));

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aLargePutSucceedsOverASlowLinkWithoutADisconnect() {
    setBandwidth(MEGABIT);

    assertThat(cluster.time(() -> kv.put("key", MEGABYTE))).isGreaterThan(Duration.ofSeconds(8));
    assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBurstOfWritesDelaysTheDisconnectOfAnUnresponsiveMemberOnlyBySeconds(boolean isLeader) {
    setBandwidth(MEGABIT);
    for (int i = 0; i < 600; i++) {
      var unused = kv.async().put("key", "x".repeat(2_000));
    }

    SimulatedMember quiet = isLeader ? cluster.leader() : cluster.followers().get(0);
    process.link(quiet).block(); // as the queue of a shared line does
    for (int i = 0; i < 3; i++) {
      var unused = kv.async().get("key");
    }

    assertThat(
            cluster.runUntil(
                "it is disconnected",
                () -> events.stream().anyMatch(ConnectionEvent.Disconnected.class::isInstance)))
        .isBetween(Duration.ofSeconds(3), Duration.ofMillis(3_500));
  }

  @Test
  void aCacheReloadsAValueThatTakesLongerThanTheTimeoutOfItsCalls() {
    kv.put("key", MEGABYTE);
    ConsensusModel.Backup backup = cluster.consensus().backup();
    kv.delete("key");
    KeyCache cache = kv.with(call -> call.timeout(Duration.ofMillis(500))).cache(KeyRange.all());
    setBandwidth(10 * MEGABIT);

    cluster.restore(backup);

    assertThat(cluster.runUntil("it has the value", () -> cache.get("key").isPresent()))
        .isLessThan(Duration.ofSeconds(15));
  }

  @Test
  void anElectionCancelsTheExtraTimeForALargeWriteOnALinkOfUnknownBandwidth() {
    KvClient once = kv.with(call -> call.exactlyOnce(true));
    once.put("key", "small");

    cluster.leader().freeze();

    assertThat(cluster.time(() -> once.put("key", MEGABYTE))).isLessThan(Duration.ofMillis(2_500));
  }

  @Test
  void laterLargeWritesDoNotExtendTheWaitOfWritesThatWereLostInAnElection() {
    var builder = Connection.builder().policy(PickPolicy.ROUND_ROBIN).listener(events::add);
    KvClient inTurn = KvClient.over(cluster.connect(cluster.newProcess(), builder));
    SimulatedMember next = cluster.followers().get(0);
    cluster.await(putThroughEachMember(inTurn, "small"));
    cluster.leader().freeze();
    CompletableFuture<?> lost = putThroughEachMember(inTurn, MEGABYTE);
    cluster.advance(Duration.ofMillis(500));
    events.clear();
    cluster.consensus().elect(next);
    for (int i = 0; i < 3; i++) {
      var unused = inTurn.async().get("key"); // one shows the new term
    }
    cluster.runUntil(
        "the client knows the leader",
        () -> events.stream().anyMatch(ConnectionEvent.LeaderSeen.class::isInstance));

    // The other follower has not heard of the election yet.
    var unused = putThroughEachMember(inTurn, MEGABYTE);
    cluster.advance(Duration.ofMillis(200));
    unused = putThroughEachMember(inTurn, MEGABYTE);

    assertThat(cluster.runUntil("the lost puts have ended", lost::isDone))
        .isLessThan(Duration.ofSeconds(2));
  }

  @Test
  void aReadFailsOverIfItsMemberHangsInTheMiddleOfTheResponse() {
    kv.put("key", MEGABYTE);
    setBandwidth(80 * MEGABIT);
    var read = kv.async().get("key");
    cluster.advance(Duration.ofMillis(10));

    cluster.members().stream()
        .filter(member -> member.load().reads() > 0)
        .forEach(member -> process.link(member).block());

    assertThat(cluster.time(() -> cluster.await(read)))
        .isBetween(Duration.ofMillis(200), Duration.ofMillis(600));
  }

  private CompletableFuture<?> putThroughEachMember(KvClient inTurn, String value) {
    return CompletableFuture.allOf(
        cluster.members().stream()
            .map(member -> inTurn.async().put("key", value))
            .toArray(CompletableFuture[]::new));
  }

  private void setBandwidth(long bytesPerSecond) {
    process.links().forEach(link -> link.setLine(Duration.ZERO, bytesPerSecond));
  }
}
