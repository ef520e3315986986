package dev.rondo.etcd.oneaddress;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests on simulated time what a client does behind a balancer of requests, and what it leaves. */
class RequestBalancerTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedProcess process = cluster.newProcess(Addressing.REQUESTS);
  private final List<ConnectionEvent> events = new ArrayList<>();
  private final Connection connection =
      cluster.connect(process, Connection.builder().listener(events::add));
  private final KvClient kv = KvClient.over(connection);
  private final KvClient writer = KvClient.over(cluster.connect());

  @BeforeEach
  void recognizeTheBalancer() {
    while (!status().balancesRequests()) {
      kv.get("key");
    }
    cluster.advance(ofSeconds(1));
    events.clear();
  }

  private EndpointStatus status() {
    return connection.endpoints().get(0);
  }

  private int reads() {
    return cluster.members().stream().mapToInt(member -> member.load().reads()).sum();
  }

  private void changeFor(Duration time) {
    for (long left = time.toMillis(); left > 0; left -= 400) {
      writer.put("other", "value");
      cluster.advance(ofMillis(400));
    }
  }

  private SimulatedMember watched() {
    return cluster.members().stream()
        .filter(member -> !member.watchedKeys().isEmpty())
        .findFirst()
        .orElseThrow();
  }

  @Test
  void theEndpointStatusListsNoMemberAndTheClientDoesNotSearchForMembers() {
    int dialed = process.front().dialed();

    cluster.advance(ofMinutes(30));

    assertThat(status().member()).isEmpty();
    assertThat(status().members()).isEmpty();
    assertThat(process.front().dialed()).isEqualTo(dialed);
  }

  @Test
  void withoutAFaultNoStreamMovesAndAQuietWatchIsKnownToBeCurrent() {
    Watch watch = kv.watch(KeyRange.prefix("config/"), batch -> {});
    var unused = LeaseClient.over(connection).keep(ofSeconds(5));

    changeFor(ofMinutes(1));

    assertThat(events).isEmpty();
    assertThat(watch.staleness()).isLessThan(ofSeconds(2));
  }

  @Test
  void aWatchFromAFutureRevisionDoesNotFailOverWithoutAFault() {
    var unused =
        kv.watch(
            KeyRange.prefix("config/"),
            watch -> watch.startRevision(Revision.of(1_000)),
            batch -> {});

    changeFor(ofSeconds(20));

    assertThat(events).isEmpty();
  }

  @Test
  void aWatchFromAFutureRevisionDoesNotMakeAnotherWatchLookCurrent() {
    process.front().offer(cluster.followers());
    Watch neighbour = kv.watch(KeyRange.key("other"), batch -> {});
    var unused =
        kv.watch(
            KeyRange.key("later"), watch -> watch.startRevision(Revision.of(1_000)), batch -> {});
    cluster.advance(ofSeconds(10));
    assertThat(neighbour.staleness()).isLessThan(ofSeconds(2));

    watched().lag(ofMinutes(10));
    changeFor(ofSeconds(10));

    assertThat(neighbour.staleness()).isGreaterThanOrEqualTo(ofSeconds(10));
  }

  @Test
  void aWatchFromAFutureRevisionFailsOverFromAHungMemberOnceTheRevisionIsReached() {
    List<WatchEvent> received = new ArrayList<>();
    process.front().offer(cluster.followers());
    var unused =
        kv.watch(
            KeyRange.key("other"),
            watch -> watch.startRevision(Revision.of(5)),
            batch -> received.addAll(batch.events()));

    watched().lag(ofMinutes(10));
    changeFor(ofSeconds(10));

    assertThat(received).anyMatch(WatchEvent.Put.class::isInstance);
  }

  @Test
  void aWatchWhoseStreamHangsWhileItCatchesUpFailsOverWithoutAnyFurtherWrite() {
    Revision past = writer.put("large", "small").header().revision();
    Revision last = writer.put("large", "x".repeat(100_000)).header().revision();
    process.links().forEach(link -> link.setLine(Duration.ZERO, 125_000));
    process.links().forEach(link -> link.setWindow(16_384));
    Watch watch = kv.watch(KeyRange.key("large"), each -> each.startRevision(past), batch -> {});
    SimulatedMember hung = watched();

    process.link(hung).block();
    process.front().offer(cluster.members().stream().filter(each -> !each.equals(hung)).toList());

    assertThat(cluster.runUntil("it has caught up", () -> watch.revision().equals(last)))
        .isLessThan(ofSeconds(5));
  }

  @Test
  void aWatchThatCatchesUpSlowlyOnAHealthyStreamDoesNotFailOver() {
    Revision past = writer.put("large", "small").header().revision();
    Revision last = writer.put("large", "x".repeat(1_000_000)).header().revision();
    process.links().forEach(link -> link.setLine(Duration.ZERO, 125_000));
    process.links().forEach(link -> link.setWindow(16_384));

    Watch watch = kv.watch(KeyRange.key("large"), each -> each.startRevision(past), batch -> {});
    cluster.advance(ofSeconds(30));

    assertThat(watch.revision()).isEqualTo(last);
    assertThat(events).noneMatch(ConnectionEvent.Rotated.class::isInstance);
  }

  @Test
  void aWatchWhoseStreamHangsWhileItCatchesUpDoesNotLookCurrent() {
    Revision past = writer.put("large", "small").header().revision();
    Revision last = writer.put("large", "x".repeat(1_000_000)).header().revision();
    process.links().forEach(link -> link.setLine(Duration.ZERO, 125_000));
    process.links().forEach(link -> link.setWindow(16_384));
    Watch watch = kv.watch(KeyRange.key("large"), each -> each.startRevision(past), batch -> {});

    process.link(watched()).block();
    cluster.advance(ofSeconds(10));

    assertThat(watch.revision()).isLessThan(last);
    assertThat(watch.staleness()).isGreaterThanOrEqualTo(ofSeconds(10));
  }

  @Test
  void aWatchThatCatchesUpWithoutAnEventBecomesCurrent() {
    Revision past = writer.put("other", "value").header().revision();
    Watch watch = kv.watch(KeyRange.key("quiet"), each -> each.startRevision(past), batch -> {});

    cluster.advance(ofSeconds(3));

    assertThat(watch.staleness()).isLessThan(ofSeconds(2));
  }

  @Test
  void aWatchFailsOverFromAFrozenMemberThatTheLoadBalancerHasRemoved() {
    List<WatchEvent> received = new ArrayList<>();
    process.front().offer(cluster.followers());
    var unused = kv.watch(KeyRange.prefix("config/"), batch -> received.addAll(batch.events()));
    SimulatedMember frozen = watched();
    process.front().offer(List.of(cluster.leader()));
    frozen.freeze();

    writer.put("config/key", "value");

    assertThat(
            cluster.runUntil(
                "it arrives", () -> received.stream().anyMatch(WatchEvent.Put.class::isInstance)))
        .isLessThan(ofSeconds(2));
  }

  @Test
  void refusalsByAMemberWithoutALeaderCauseNoProbes() {
    cluster.followers().get(0).isolate();
    cluster.advance(ofSeconds(3));
    int before = probes();

    readInParallel(10, 10);

    assertThat(probes() - before).isLessThan(10);
  }

  private int probes() {
    return cluster.members().stream().mapToInt(member -> member.load().probes()).sum();
  }

  @Test
  void aLargeReadThatIsSlowEverywhereIsNotHedged() {
    cluster.members().forEach(member -> member.load().setWork(key -> ofSeconds(3)));
    int before = reads();

    kv.get(KeyRange.prefix("large/"));

    assertThat(reads() - before).isOne();
  }

  /**
   * With this policy it is cancelled and retried, so each attempt needs more time than the last.
   */
  @Test
  void aLargeReadThatIsSlowEverywhereFinishesEvenIfAMemberIsFrozen() {
    SimulatedProcess other = cluster.newProcess(Addressing.REQUESTS);
    other.front().goRound();
    KvClient inTurn =
        KvClient.over(cluster.connect(other, Connection.builder().policy(PickPolicy.ROUND_ROBIN)));
    inTurn.get("key");
    cluster.followers().get(0).freeze();
    cluster.members().forEach(member -> member.load().setWork(key -> ofMillis(700)));

    assertThatCode(() -> inTurn.get(KeyRange.prefix("large/"))).doesNotThrowAnyException();
  }

  @Test
  void hedgingSoonBecomesRareIfAllSmallReadsAreSlow() {
    cluster.members().forEach(member -> member.load().setWork(key -> ofMillis(600)));
    readInParallel(10, 10);
    int before = reads();

    readInParallel(10, 20);

    assertThat(reads() - before).isLessThan(200 * 115 / 100);
  }

  @Test
  void aWriteThatIsSlowEverywhereIsSentOnce() {
    KvClient once = kv.with(call -> call.exactlyOnce(true));
    once.put("key", "first");
    cluster.members().forEach(member -> member.slowDisk(ofMillis(700)));

    for (int i = 0; i < 10; i++) {
      once.put("key", "value");
    }

    assertThat(events).isEmpty();
  }

  @Test
  void theHedgeBudgetSufficesForManyCallersWhileAMemberIsFrozen() {
    cluster.followers().get(0).freeze();
    int before = reads();

    Duration slowest = readInParallel(100, 10);

    assertThat(slowest).isLessThan(ofMillis(1_500));
    assertThat(reads() - before).as("at the others").isLessThan(1_100);
    cluster.advance(ofMillis(300));
    assertThat(status().inFlight()).as("left at the frozen member").isZero();
  }

  /** Returns the time of the slowest round. */
  private Duration readInParallel(int callers, int rounds) {
    Duration slowest = Duration.ZERO;
    for (int round = 0; round < rounds; round++) {
      var reads =
          Stream.generate(() -> kv.async().get("key"))
              .limit(callers)
              .toArray(CompletableFuture[]::new);
      Duration took = cluster.time(() -> cluster.await(CompletableFuture.allOf(reads)));
      slowest = took.compareTo(slowest) > 0 ? took : slowest;
    }
    return slowest;
  }

  @Test
  void writesSucceedAfterARestoreThatHasNotBrokenTheConnection() {
    SimulatedProcess sidecar = cluster.newProcess(Addressing.REQUESTS);
    sidecar.front().offer(List.of(cluster.leader()));
    KvClient direct = KvClient.over(cluster.connect(sidecar, Connection.builder()));
    ConsensusModel.Backup backup = cluster.consensus().backup();
    direct.put("key", "before");
    cluster.members().forEach(SimulatedMember::kill);
    cluster.advance(ofMillis(10)); // in which the proxy loses its own connection
    cluster.consensus().restore(backup);
    cluster.members().forEach(SimulatedMember::heal);

    assertThat(cluster.time(() -> direct.put("key", "after"))).isLessThan(ofSeconds(5));
  }

  @Test
  void anotherClusterIsRefusedAlthoughTheConnectionHasNotBroken() {
    cluster.consensus().memberWasReplaced();
    cluster.restore(cluster.consensus().backup());

    assertThatThrownBy(() -> kv.get("key")).hasMessageContaining("allowNewCluster");
  }

  @Test
  void aReadIsHedgedWhileALargeWriteIsStuckAtAFrozenMember() {
    SimulatedMember frozen = cluster.followers().get(0);
    process.front().offer(List.of(frozen));
    frozen.freeze();
    var unused = kv.async().put("large", "x".repeat(1_000_000));
    var read = kv.async().get("key");
    cluster.advance(ofMillis(10));

    process.front().offer(List.of(cluster.leader()));

    assertThat(cluster.time(() -> cluster.await(read))).isLessThan(ofMillis(1_500));
  }

  @Test
  void aCacheStaysDisconnectedDuringAClusterIdMismatch() {
    KeyCache cache = kv.cache(KeyRange.all());
    cluster.consensus().memberWasReplaced();

    cluster.restore(cluster.consensus().backup());
    cluster.advance(ofMinutes(1));

    assertThat(status().lastFailure())
        .map(EndpointFailure::code)
        .contains(Code.CLUSTER_ID_MISMATCH);
    assertThat(cache.state()).isEqualTo(CacheState.DISCONNECTED);
  }
}
