package dev.rondo.etcd.balancing;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests on simulated time that the times in {@code ARCHITECTURE.md} are true within a fifth. */
class VerdictTimesTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedProcess process = cluster.newProcess();
  private final SimulatedMember follower = cluster.followers().get(0);
  private final SimulatedMember leader = cluster.leader();
  private final Connection connection = cluster.connect(process, Connection.builder());
  private final AsyncKvClient kv = KvClient.over(connection).async();

  @BeforeEach
  void comeToRest() {
    cluster.members().forEach(member -> member.fixElectionTimeout(100));
    cluster.advance(ofSeconds(5));
  }

  @Test
  void aFrozenFollowerBecomesSilentAndThenNotConnectedInTheDocumentedTimes() {
    follower.freeze();
    CompletableFuture<?> reads = readAtEachMember();

    Duration silent = until(follower, MemberVerdict.SILENT);
    Duration served = silent.plus(cluster.runUntil("all are served", reads::isDone));

    assertAbout(silent, usual("`SILENT`"));
    assertAbout(served, usual("`SILENT`"));
    assertAbout(
        served.plus(until(follower, MemberVerdict.NOT_CONNECTED)), usual("`NOT_CONNECTED`"));
  }

  @Test
  void aFollowerWithAHungDiskIsAvoidedAndDisconnectedInTheDocumentedTimes() {
    follower.slowDisk(ofHours(1));
    cluster.await(kv.put("key", "value"));
    CompletableFuture<?> reads = readAtEachMember();

    Duration served = cluster.runUntil("all are served", reads::isDone);

    assertAbout(served, usual("`SILENT`"));
    assertAbout(
        served.plus(until(follower, MemberVerdict.NOT_CONNECTED)), usual("`NOT_CONNECTED` if"));
  }

  @Test
  void anIsolatedFollowerBecomesBehindInTheDocumentedTime() {
    follower.isolate();
    var unused = readAtEachMember();

    assertAbout(until(follower, MemberVerdict.BEHIND), usual("`BEHIND`"));
  }

  @Test
  void anIsolatedLeaderBecomesNoQuorumAndThenIsolatedInTheDocumentedTimes() {
    leader.isolate();
    CompletableFuture<?> write = kv.put("key", "value");

    assertAbout(until(leader, MemberVerdict.NO_QUORUM), usual("`NO_QUORUM`"));
    cluster.advance(ofMillis(1_110));
    cluster.consensus().elect(follower);
    Duration isolated = until(leader, MemberVerdict.ISOLATED);

    assertThat(isolated).isLessThanOrEqualTo(usual("`ISOLATED`"));
    assertAbout(isolated.plus(cluster.runUntil("it is given up", write::isDone)), ofSeconds(1));
  }

  @Test
  void aWatchedMemberThatAppliesNothingBecomesBehindInTheDocumentedTime() {
    SimulatedMember watched = watch();
    watched.delayPeers(ofHours(1));

    assertAbout(until(watched, MemberVerdict.BEHIND), usual("`BEHIND` in"));
  }

  @Test
  void aWatchedMemberWithoutAQuorumBecomesStaleInTheDocumentedTime() {
    SimulatedMember watched = watch();
    cluster.members().forEach(member -> member.delayPeers(ofHours(1)));

    assertAbout(until(watched, MemberVerdict.STALE), usual("`STALE`"));
  }

  @Test
  void aSlowFollowerIsMarkedSlowInTheDocumentedTime() {
    for (int i = 0; i < 100; i++) {
      cluster.await(readAtEachMember());
    }
    cluster.advance(ofSeconds(5));
    follower.delayClients(ofMillis(50));
    var unused = readAtEachMember();

    assertAbout(until(follower, MemberVerdict.SLOW), usual("`SLOW`"));
  }

  @Test
  void disconnectingAFrozenFollowerTakesTheDocumentedMaximumIfAllMembersAreDistant() {
    cluster.members().forEach(member -> member.delayClients(ofMillis(1_200)));
    var inTurn = Connection.builder().policy(PickPolicy.ROUND_ROBIN); // so no probe starts earlier
    Connection distant = cluster.connect(cluster.newProcess(), inTurn);
    cluster.advance(ofSeconds(10));
    follower.freeze();
    var unused = Stream.generate(() -> KvClient.over(distant).async().get("key")).limit(3).toList();

    Duration took =
        cluster.runUntil(
            "it is left", () -> verdict(distant, follower) == MemberVerdict.NOT_CONNECTED);

    assertAbout(took, stated("`NOT_CONNECTED`", 2));
  }

  private SimulatedMember watch() {
    cluster.await(kv.watch(KeyRange.all(), batch -> {}));
    cluster.advance(ofSeconds(70)); // until the client has found its heartbeat slot
    SimulatedMember watched =
        cluster.members().stream()
            .filter(member -> !member.watchedKeys().isEmpty())
            .findFirst()
            .orElseThrow();
    int before = watched.load().probes() + watched.load().reads();
    cluster.runUntil(
        "a heartbeat", () -> watched.load().probes() + watched.load().reads() > before);
    cluster.advance(ofMillis(20));
    return watched;
  }

  private CompletableFuture<?> readAtEachMember() {
    return CompletableFuture.allOf(kv.get("key"), kv.get("key"), kv.get("key"));
  }

  private Duration until(SimulatedMember member, MemberVerdict verdict) {
    return cluster.runUntil("it is " + verdict, () -> verdict(connection, member) == verdict);
  }

  private MemberVerdict verdict(Connection of, SimulatedMember member) {
    return of.endpoints().get(cluster.members().indexOf(member)).verdict();
  }

  private static void assertAbout(Duration measured, Duration stated) {
    assertThat(measured.toMillis()).isCloseTo(stated.toMillis(), withinPercentage(20));
  }

  private static Duration usual(String row) {
    return stated(row, 1);
  }

  /** Returns the first or the second time in the row that begins with this text. */
  private static Duration stated(String row, int number) {
    Pattern times = Pattern.compile("\\n\\| " + row + ".*\\| ([\\d.]+) s \\| ([\\d.]+) s");
    try {
      MatchResult found =
          times
              .matcher(Files.readString(Path.of("../../ARCHITECTURE.md")))
              .results()
              .findFirst()
              .orElseThrow();
      return Duration.parse("PT" + found.group(number) + "S");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
