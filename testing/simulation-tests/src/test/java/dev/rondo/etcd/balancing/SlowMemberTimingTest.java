package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancing.SimulatedReaders.Period;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time which members the default policy avoids, and how soon. */
@ParameterizedClass(name = "seed {0}")
@MethodSource("seeds")
class SlowMemberTimingTest {
  enum Slowness {
    LATE_BY_30_MS(member -> member.delayClients(ofMillis(30))),
    LATE_BY_150_MS(member -> member.delayClients(ofMillis(150))),
    RUNS_40_OF_200_MS(member -> member.throttle(ofMillis(40), ofMillis(200))),
    RUNS_20_OF_100_MS(member -> member.throttle(ofMillis(20), ofMillis(100))),
    FAR_FROM_ITS_PEERS(member -> member.delayPeers(ofMillis(30)));

    @SuppressWarnings("ImmutableEnumChecker") // a lambda without state
    private final Consumer<SimulatedMember> begin;

    Slowness(Consumer<SimulatedMember> begin) {
      this.begin = begin;
    }
  }

  private final List<ConnectionEvent> events = new ArrayList<>();
  private final SimulatedCluster cluster;
  private final SimulatedProcess process;
  private final Connection connection;
  private final AsyncKvClient kv;
  private final SimulatedReaders readers;
  private final SimulatedMember follower;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Lengths.of(1, 2));
  }

  SlowMemberTimingTest(long seed) {
    cluster = new SimulatedCluster(seed);
    process = cluster.newProcess();
    connection = cluster.connect(process, Connection.builder().listener(events::add));
    kv = KvClient.over(connection).async();
    readers = new SimulatedReaders(cluster);
    follower = cluster.followers().get(0);
  }

  @AfterEach
  void close() {
    readers.stop();
    cluster.close();
  }

  /**
   * Such stalls are a part of the 99th percentile, so only the other members show that they are
   * late.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void detectsAThrottledMemberEvenIfItsStallsAreWithinTheBaselineLatency(boolean isPatient) {
    var patient = Connection.builder().listener(events::add).liveness(ofSeconds(30), ofSeconds(30));
    KvClient reader =
        KvClient.over(isPatient ? cluster.connect(cluster.newProcess(), patient) : connection);
    startSlowly(reader);
    follower.throttle(ofMillis(40), ofMillis(400));

    int stalled = 0; // few, because a member that is behind gets no reads either
    for (int i = 0;
        i < 2000 && events.stream().noneMatch(ConnectionEvent.Slow.class::isInstance);
        i++) {
      long start = cluster.loop().now();
      reader.get("key");
      stalled += cluster.loop().now() - start > ofMillis(100).toNanos() ? 1 : 0;
      cluster.advance(ofMillis(2));
    }

    assertThat(events).hasAtLeastOneElementOfType(ConnectionEvent.Slow.class);
    assertThat(stalled).isLessThanOrEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 50})
  void shortStallsWithinTheBaselineLatencyDelayFewReads(int runsMillis) {
    cluster.advance(ofSeconds(1));
    startSlowly(KvClient.over(connection));
    follower.throttle(ofMillis(runsMillis), ofMillis(100));

    int stalled = 0;
    for (int i = 0; i < 600; i++) {
      stalled += cluster.time(() -> cluster.await(kv.get("key"))).toMillis() > 30 ? 1 : 0;
      cluster.advance(ofMillis(2));
    }

    assertThat(stalled).isLessThan(10);
  }

  private void startSlowly(KvClient reader) {
    cluster.members().forEach(member -> member.delayClients(ofMillis(300)));
    for (int i = 0; i < 3; i++) {
      reader.get("key"); // as slow as the first reads of a JVM on a busy machine
    }
    cluster.members().forEach(SimulatedMember::heal);
  }

  private Period readWhileHealthy() {
    return readers.start(4, () -> kv.get("key")).during(ofSeconds(1));
  }

  private Optional<Duration> slowBy(SimulatedMember member) {
    return connection.endpoints().get(cluster.members().indexOf(member)).slowBy();
  }

  private int received(Period period, SimulatedMember member) {
    return period.received().get(cluster.members().indexOf(member));
  }

  private MemberId id(SimulatedMember member) {
    return MemberId.of(cluster.members().indexOf(member) + 1);
  }

  private void assertNobodyWasSlow() {
    assertThat(events).noneMatch(ConnectionEvent.Slow.class::isInstance);
  }

  @ParameterizedTest
  @EnumSource
  void aSlowFollowerIsAvoidedWithinASecondAndUsedAgainWithinTwoOfRecovery(Slowness slowness) {
    Period healthy = readWhileHealthy();

    slowness.begin.accept(follower);
    cluster.advance(ofSeconds(1));
    Period slow = readers.during(ofSeconds(2));
    follower.heal();
    cluster.advance(ofSeconds(2));
    Period recovered = readers.during(ofMillis(100));

    assertThat(slow.reads() / 2.0).isGreaterThan(0.9 * healthy.reads());
    assertThat(slow.percentile(99)).isLessThan(healthy.percentile(99).multipliedBy(2));
    assertThat(received(slow, follower)).isZero();
    assertThat(slow.overhead()).isLessThan(0.01);
    assertThat(recovered.shares()).allSatisfy(share -> assertThat(share).isBetween(0.32, 0.35));
  }

  @Test
  void theStatusAndAnEventSayWhichMemberIsSlowAndByHowMuch() {
    readWhileHealthy();
    events.clear();

    follower.delayClients(ofMillis(30));
    cluster.advance(ofSeconds(1));
    Optional<Duration> first = slowBy(follower);
    follower.delayClients(ofMillis(80));
    cluster.advance(ofSeconds(3));
    Optional<Duration> later = slowBy(follower);
    follower.heal();
    cluster.advance(ofSeconds(2));

    Endpoint endpoint = Endpoint.parse(follower.endpoint());
    assertThat(first.orElseThrow()).isCloseTo(ofMillis(30), ofMillis(3));
    assertThat(later.orElseThrow()).isCloseTo(ofMillis(80), ofMillis(3));
    assertThat(slowBy(follower)).isEmpty();
    assertThat(events).hasSize(2).endsWith(new ConnectionEvent.NoLongerSlow(endpoint));
    assertThat(events.get(0))
        .isInstanceOfSatisfying(
            ConnectionEvent.Slow.class,
            slow -> {
              assertThat(slow.endpoint()).isEqualTo(endpoint);
              assertThat(slow.by()).isCloseTo(ofMillis(30), ofMillis(3));
            });
  }

  @Test
  void equallyFastMembersGetAThirdOfTheReadsEachWithAlmostNoHedging() {
    readWhileHealthy();

    Period period = readers.during(ofSeconds(3));

    assertThat(period.shares()).allSatisfy(share -> assertThat(share).isBetween(0.33, 0.34));
    assertThat(period.overhead()).isLessThan(0.002);
    assertNobodyWasSlow();
  }

  @Test
  void readsTakeAsLongAsAtTheNearestMember() {
    Period near = readWhileHealthy();

    cluster.leader().delayClients(ofMillis(2));
    follower.delayClients(ofMillis(30));
    cluster.advance(ofSeconds(2));
    Period spread = readers.during(ofSeconds(2));

    assertThat(spread.meanMillis()).isLessThan(1.05 * near.meanMillis());
  }

  @Test
  void newWatchesAndSerializableReadsUseTheNearestMemberWithoutPriorReads() {
    cluster.leader().delayClients(ofMillis(3));
    cluster.followers().get(1).delayClients(ofMillis(30));
    KvClient fresh = KvClient.over(cluster.connect());
    cluster.advance(ofMinutes(5));

    for (int i = 0; i < 6; i++) {
      var watch = fresh.watch(KeyRange.key("near"), batch -> {});
      assertThat(follower.watchedKeys()).containsExactly("near");
      watch.close();
      cluster.advance(ofMinutes(1));
      assertThat(fresh.get(KeyRange.key("key"), get -> get.serializable()).header().memberId())
          .isEqualTo(id(follower));
    }
  }

  @Test
  void aMemberThatIsFarFromItsPeersStillGetsSerializableReads() {
    readWhileHealthy();
    follower.delayPeers(ofMillis(30));
    cluster.runUntil("it is slow", () -> slowBy(follower).isPresent());
    readers.stop();
    cluster.advance(ofMillis(100));

    var local = new SimulatedReaders(cluster);
    Period period =
        local.start(1, () -> kv.get("key", get -> get.serializable())).during(ofSeconds(1));
    local.stop();

    assertThat(period.shares()).allSatisfy(share -> assertThat(share).isBetween(0.32, 0.35));
  }

  @Test
  void readsMoveToTheSecondNearestMemberWhenTheNearestBecomesSlow() {
    SimulatedMember second = cluster.followers().get(1);
    second.delayClients(ofMillis(5));
    cluster.leader().delayClients(ofMillis(30));
    readWhileHealthy();
    cluster.advance(ofSeconds(3));

    follower.delayClients(ofMillis(150));
    cluster.advance(ofMillis(1_500));
    Period period = readers.during(ofSeconds(1));

    assertThat(period.shares().get(cluster.members().indexOf(second))).isEqualTo(1.0);
  }

  @Test
  void fastRejectionsByAnIsolatedMemberDoNotMakeTheOthersLookSlow() {
    cluster.followers().get(1).delayClients(ofMillis(10));
    cluster.leader().delayClients(ofMillis(10));
    readWhileHealthy();

    follower.isolate();
    cluster.advance(ofSeconds(5));

    assertThat(slowBy(cluster.leader())).isEmpty();
    assertThat(slowBy(cluster.followers().get(1))).isEmpty();
    assertThat(readers.during(ofSeconds(1)).percentile(99)).isLessThan(ofMillis(16));
  }

  @Test
  void aUniformlySlowClusterGetsFewExtraRequests() {
    readWhileHealthy();

    cluster
        .members()
        .forEach(member -> member.load().setWork(key -> cluster.loop().millis(20, 200)));
    Period period = readers.start(28, () -> kv.get("key")).during(ofSeconds(10));

    assertThat(period.overhead()).isLessThan(0.05);
    assertNobodyWasSlow();
  }

  @Test
  void largeReadsDoNotMakeAMemberSlowEvenIfTheyAllGoThere() {
    var count = new AtomicInteger();
    cluster
        .members()
        .forEach(member -> member.load().setWork(key -> ofMillis(key.equals("large") ? 40 : 0)));

    readers.start(1, () -> kv.get(count.incrementAndGet() % 3 == 0 ? "large" : "small"));
    Period period = readers.during(ofSeconds(60));

    assertNobodyWasSlow();
    assertThat(period.overhead()).isLessThan(0.05);
  }

  /** Reads fifty times a second until the follower counts as slow, or for 5 s. */
  private Duration readUntilFollowerIsSlow() {
    return readFiftyTimesASecond(ofSeconds(5), () -> slowBy(follower).isPresent());
  }

  private Duration readFiftyTimesASecond(Duration limit, BooleanSupplier isOver) {
    return cluster.time(
        () -> {
          for (long i = 0; i < limit.toMillis() / 20 && !isOver.getAsBoolean(); i++) {
            var unused = kv.get("key");
            cluster.advance(ofMillis(20));
          }
        });
  }

  @Test
  void aFaultThatRecursIsFoundEachTime() {
    for (int i = 0; i < 7; i++) {
      readFiftyTimesASecond(ofMillis(2_500), () -> false);

      follower.delayClients(ofMillis(150));
      Duration took = readUntilFollowerIsSlow();
      readFiftyTimesASecond(ofSeconds(2).minus(took), () -> false);
      follower.heal();

      assertThat(took).isLessThan(ofSeconds(1));
    }
  }

  @Test
  void aSlowMemberIsFoundJustAfterAllWereSlow() {
    readFiftyTimesASecond(ofSeconds(2), () -> false);
    cluster.members().forEach(member -> member.delayClients(ofMillis(120)));
    readFiftyTimesASecond(ofSeconds(5), () -> false);
    cluster.members().forEach(SimulatedMember::heal);
    readFiftyTimesASecond(ofSeconds(1), () -> false);

    follower.delayClients(ofMillis(120));

    assertThat(readUntilFollowerIsSlow()).isLessThan(ofSeconds(1));
  }

  @Test
  void clientProcessPausesDoNotMarkAnyMemberAsSlow() {
    readWhileHealthy();

    for (int i = 0; i < 30; i++) {
      process.pause();
      cluster.advance(ofMillis(160));
      process.resume();
      cluster.advance(ofMillis(40));
    }

    assertNobodyWasSlow();
  }

  @Test
  void writesStayWithASlowLeader() {
    readWhileHealthy();
    SimulatedMember leader = cluster.leader();

    leader.delayClients(ofMillis(30));
    cluster.advance(ofSeconds(1));

    assertThat(received(readers.during(ofMillis(500)), leader)).isZero();
    assertThat(cluster.await(kv.put("key", "value")).header().memberId()).isEqualTo(id(leader));
  }

  @Test
  void anIdleClientProbesDistantMembersOnlyOnceAMinute() {
    follower.delayClients(ofMillis(30));
    readWhileHealthy();
    readers.stop();
    cluster.advance(ofMinutes(1));

    Period idle = readers.during(ofMinutes(10));

    assertThat(idle.probes()).isLessThan(10 * 3 * 4); // keep-warm, and one for each path
    assertThat(slowBy(follower)).isPresent();
  }

  @Test
  void aFrozenMemberIsDisconnectedAlthoughReadsNoLongerWaitThere() {
    readWhileHealthy();

    follower.freeze();
    Duration took =
        cluster.runUntil(
            "it is disconnected",
            () -> events.stream().anyMatch(ConnectionEvent.Disconnected.class::isInstance));

    assertThat(took).isLessThan(ofMillis(750));
  }
}
