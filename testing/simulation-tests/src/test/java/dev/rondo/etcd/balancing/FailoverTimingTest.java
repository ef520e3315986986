package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests on simulated time how soon a client leaves a silent member, and that it leaves no other.
 */
class FailoverTimingTest {
  private static final KeyRange RANGE = KeyRange.prefix("quiet/");

  private final List<ConnectionEvent> events = new ArrayList<>();
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedProcess process = cluster.newProcess();
  private final Connection connection =
      cluster.connect(process, Connection.builder().listener(events::add));
  private final KvClient kv = KvClient.over(connection);

  /** Reads ten times a second, and returns how long each read took. */
  private List<Duration> readFor(Duration time) {
    List<Duration> took = new ArrayList<>();
    Duration end = cluster.now().plus(time);
    while (cluster.now().compareTo(end) < 0) {
      took.add(cluster.time(() -> kv.get("key")));
      cluster.advance(ofMillis(100));
    }
    return took;
  }

  private List<String> dropped() {
    return events.stream()
        .filter(ConnectionEvent.Disconnected.class::isInstance)
        .map(event -> ((ConnectionEvent.Disconnected) event).endpoint().toString())
        .distinct()
        .toList();
  }

  @Test
  void aFrozenFollowerDelaysOneReadAndIsTheOnlyEndpointThatIsDropped() {
    SimulatedMember follower = cluster.followers().get(0);
    cluster.advance(ofSeconds(1)); // or the probes of the start may find it before a read does

    follower.freeze();
    List<Duration> took = readFor(ofSeconds(30));

    assertThat(took)
        .filteredOn(read -> read.toMillis() > 50)
        .singleElement()
        .satisfies(read -> assertThat(read).isBetween(ofMillis(100), ofMillis(550)));
    assertThat(dropped()).containsExactly(follower.endpoint());
  }

  @Test
  void highLatencyAtStartupDoesNotSlowDownLaterFailovers() {
    cluster.members().forEach(member -> member.delayClients(ofMillis(200)));
    KvClient late = KvClient.over(cluster.connect());
    cluster.advance(ofSeconds(2));
    cluster.members().forEach(SimulatedMember::heal);
    for (int i = 0; i < 20; i++) { // too few to afford a copy
      late.get("key");
      cluster.advance(ofMillis(100));
    }

    cluster.followers().get(0).freeze();
    Duration took = cluster.time(() -> List.of("a", "b", "c").forEach(late::get));

    assertThat(took).isBetween(ofMillis(100), ofMillis(300));
  }

  @Test
  void aMemberThatIsIsolatedFromItsPeersIsNotDropped() {
    cluster.followers().get(0).isolate();

    List<Duration> took = readFor(ofSeconds(30));

    assertThat(Collections.max(took)).isLessThan(ofMillis(300));
    assertThat(events).filteredOn(ConnectionEvent.Rotated.class::isInstance).hasSize(1);
    assertThat(dropped()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {50, 150, 700, 5_000})
  void aPauseOfTheClientDropsNoEndpoint(int millis) {
    CompletableFuture<?> read = kv.async().get("key");

    process.pause();
    cluster.advance(ofMillis(millis));
    process.resume();
    cluster.await(read);
    readFor(ofSeconds(5));

    assertThat(dropped()).isEmpty();
  }

  @Test
  void aClientThatMakesCallsReconnectsWithinAThirdOfTheDowntime() {
    Duration down = cluster.time(() -> restartFollowerAfter(ofSeconds(6)));
    kv.get("key");

    assertThat(untilConnected()).isLessThan(down.dividedBy(3));
  }

  @ParameterizedTest
  @CsvSource({"1, 600", "2, 1000", "60, 5100", "600, 5100", "602, 5100"})
  void theReconnectDelayGrowsWithTheDowntimeUpToFiveSeconds(int seconds, int millis) {
    restartFollowerAfter(ofSeconds(seconds));
    kv.get("key");

    assertThat(untilConnected()).isLessThan(ofMillis(millis));
  }

  @ParameterizedTest
  @CsvSource({"1, 1000", "2, 3000", "6, 5100", "600, 5100"})
  void anIdleClientWaitsLongerToReconnectButAtMostFiveSeconds(int seconds, int millis) {
    restartFollowerAfter(ofSeconds(seconds));

    assertThat(untilConnected()).isLessThan(ofMillis(millis));
  }

  @Test
  void reconnectsAtOnceToAMemberThatBecomesLeaderAfterALongDowntime() {
    cluster.consensus().elect(restartFollowerAfter(ofSeconds(60)));
    kv.get("key");

    assertThat(untilConnected()).isLessThan(ofMillis(600));
  }

  @Test
  void aCallToASpecificMemberSkipsItsReconnectBackoff() {
    SimulatedMember follower = restartFollowerAfter(ofSeconds(60));
    cluster.advance(ofSeconds(1));
    assertThat(events).isEmpty();

    var status = MaintenanceClient.over(connection).status(Endpoint.parse(follower.endpoint()));

    assertThat(status.header().memberId().value()).isEqualTo(follower.id());
  }

  /** The member is back at the worst moment, just after an attempt to connect. */
  private SimulatedMember restartFollowerAfter(Duration down) {
    SimulatedMember follower = cluster.followers().get(0);
    follower.kill();
    cluster.advance(down);
    int refusals = process.link(follower).refusals();
    cluster.runUntil("a connection is refused", () -> process.link(follower).refusals() > refusals);
    follower.heal();
    events.clear();
    return follower;
  }

  private Duration untilConnected() {
    return cluster.runUntil(
        "it is connected",
        () -> events.stream().anyMatch(ConnectionEvent.Connected.class::isInstance));
  }

  @Test
  void watchCreationFailsOverIfTheFirstMemberIsUnresponsive() {
    Watch before = kv.watch(RANGE, batch -> {});
    int used =
        cluster.members().stream().map(member -> member.watchedKeys().size()).toList().indexOf(1);
    before.close();
    cluster.advance(ofSeconds(50)); // its stream ends
    process.links().get((used + 1) % 3).block();

    Duration took = cluster.time(() -> kv.watch(RANGE, batch -> {}));

    assertThat(took).isBetween(ofMillis(100), ofMillis(1_100));
  }

  @Test
  void aMemberIsNotDroppedBecauseAnEarlierProbeHasTimedOut() {
    cluster.advance(ofSeconds(5));
    SimulatedMember killed = cluster.followers().get(0);
    process.link(cluster.leader()).block();
    process.link(cluster.followers().get(1)).block();
    killed.kill(); // so the others are probed, with a timeout of 3 s
    cluster.advance(ofSeconds(2));
    var read = kv.async().with(call -> call.timeout(ofMillis(500))).get("key");
    cluster.advance(ofSeconds(2));

    process.links().forEach(NetworkLink::heal);
    cluster.advance(ofSeconds(5));

    assertThat(read).isCompletedExceptionally();
    assertThat(dropped()).containsExactly(killed.endpoint());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 500, 5_000, 5_500, 6_000, 6_500, 7_000})
  void anIdleWatchGetsItsNextEventAfterItsMemberBecomesUnresponsive(int quietMillis) {
    KvClient writer = KvClient.over(cluster.connect());
    List<WatchEvent> heard = new ArrayList<>();
    kv.watch(RANGE, batch -> heard.addAll(batch.events()));
    cluster.advance(ofMillis(quietMillis));

    cluster.members().stream()
        .filter(member -> !member.watchedKeys().isEmpty())
        .forEach(member -> process.link(member).block());
    writer.put("quiet/a", "b");
    Duration took = cluster.runUntil("the event has come", () -> !heard.isEmpty());

    assertThat(took).isBetween(ofMillis(100), ofMillis(1_400));
  }
}
