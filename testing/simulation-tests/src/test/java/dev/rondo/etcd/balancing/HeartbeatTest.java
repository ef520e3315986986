package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchIterator;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.RangeRequest;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time what the heartbeat costs, and what a watch says about its freshness. */
class HeartbeatTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedMember follower = cluster.followers().get(0);

  private int probesDuring(Duration time) {
    int before = probes();
    cluster.advance(time);
    return probes() - before;
  }

  private int probes() {
    return cluster.members().stream()
        .mapToInt(member -> member.load().probes() + member.load().reads())
        .sum();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1_000})
  void anyNumberOfWatchesCostOneRequestASecond(int watches) {
    KvClient kv = KvClient.over(cluster.connect());
    for (int i = 0; i < watches; i++) {
      kv.watch(KeyRange.key("key" + i), batch -> {});
    }
    cluster.advance(ofSeconds(70)); // a stream asks for the version once

    assertThat(probesDuring(ofMinutes(5)))
        .as("and one a minute at each other member")
        .isEqualTo(300 + 2 * 5);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 250, 1_000})
  void heartbeatsAreOneIntervalApart(int millis) {
    var unused = new TimedWatcher(cluster, Connection.builder().heartbeat(ofMillis(millis)));
    cluster.advance(ofSeconds(65)); // until the client has found its slot

    List<Duration> pauses = Stream.generate(this::untilNextProbe).limit(30).skip(1).toList();

    assertThat(pauses)
        .allSatisfy(pause -> assertThat(pause).isCloseTo(ofMillis(millis), ofMillis(2)));
  }

  private Duration untilNextProbe() {
    int before = probes();
    return cluster.runUntil("a probe", () -> probes() > before);
  }

  private void startWatchingFleet(int size, Duration heartbeat) {
    for (int i = 0; i < size; i++) {
      Connection connection =
          cluster.newProcess().connect(Connection.builder().heartbeat(heartbeat));
      var unused = KvClient.over(connection).async().watch(TimedWatcher.RANGE, batch -> {});
    }
  }

  @Test
  void theHeartbeatsOfAFleetThatStartsAtOnceSpreadOverTenSlots() {
    startWatchingFleet(100, ofSeconds(1));
    cluster.advance(ofSeconds(70));
    Map<Long, Integer> heartbeats = new TreeMap<>(); // by hundredth of a second
    for (SimulatedMember member : cluster.members()) {
      member
          .load()
          .onRequest(
              request -> heartbeats.merge(cluster.now().toMillis() / 10 % 100, 1, Integer::sum));
    }

    cluster.advance(ofSeconds(1));

    assertThat(heartbeats).containsOnlyKeys(0L, 10L, 20L, 30L, 40L, 50L, 60L, 70L, 80L, 90L);
    assertThat(heartbeats.values()).allSatisfy(count -> assertThat(count).isLessThan(25));
  }

  @ParameterizedTest
  @ValueSource(ints = {250, 900, 5_000, 30_000})
  void aFleetAlsoSpreadsOutWithAnotherInterval(int millis) {
    startWatchingFleet(60, ofMillis(millis));
    cluster.advance(ofSeconds(70));

    Stream<Integer> bursts = Stream.generate(() -> probesDuring(ofMillis(10))).limit(millis / 10);

    assertThat(bursts).allSatisfy(requests -> assertThat(requests).isLessThan(20));
  }

  @Test
  void betweenItsProbesAnIdleClientWakesUpOnlyToCheckItsChannel() {
    long withoutClient = tasksDuring(ofSeconds(45));
    KvClient.over(cluster.connect()).get("key");
    cluster.advance(ofSeconds(310));

    assertThat(tasksDuring(ofSeconds(45)) - withoutClient).isEqualTo(45 / 5);
  }

  @Test
  void betweenTwoHeartbeatsTheClientSleeps() {
    KvClient kv = KvClient.over(cluster.connect());
    long withoutWatch = tasksDuring(ofSeconds(100));

    kv.watch(TimedWatcher.RANGE, batch -> {});

    long perHeartbeat = (tasksDuring(ofSeconds(100)) - withoutWatch) / 100;
    assertThat(perHeartbeat).as("tasks of client, network and members").isLessThan(15);
  }

  @Test
  void aFailedProbeDoesNotKeepTheClientBusyAfterItsWatchIsClosed() {
    Connection connection = cluster.connect();
    LeaseClient.over(connection).keep(ofSeconds(10));
    long usual = tasksDuring(ofSeconds(100));
    var watch = KvClient.over(connection).watch(TimedWatcher.RANGE, batch -> {});

    cluster.members().forEach(member -> member.failReadsAfter(Duration.ZERO, Status.UNAVAILABLE));
    cluster.advance(ofSeconds(2));
    watch.close();
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(ofSeconds(5));

    assertThat(tasksDuring(ofSeconds(100))).isLessThan(usual + 300);
  }

  private long tasksDuring(Duration time) {
    long before = cluster.loop().submissions();
    cluster.advance(time);
    return cluster.loop().submissions() - before;
  }

  @Test
  void withoutStreamsEachMemberIsProbedOnceAMinute() {
    KvClient.over(cluster.connect()).watch(TimedWatcher.RANGE, batch -> {}).close();
    cluster.advance(ofSeconds(5));

    assertThat(probesDuring(ofMinutes(5))).isEqualTo(3 * 5);
  }

  @ParameterizedTest
  @CsvSource({"3.4.30, true", "3.4.31, false", "3.5.12, true", "3.5.13, false", "3.6.0, false"})
  void renewalsNeedAHeartbeatOnlyOnEtcdVersionsWhereADeposedLeaderConfirmsThem(
      String version, boolean isNeeded) {
    try (var other = new SimulatedCluster(new EventLoop(1), version)) {
      LeaseClient.over(other.connect()).keep(ofSeconds(10));
      int before = other.leader().load().probes();

      other.advance(ofSeconds(30));

      assertThat(other.leader().load().probes() - before > 20).isEqualTo(isNeeded);
    }
  }

  @Test
  void readsTakeThePlaceOfTheHeartbeat() {
    TimedWatcher watcher = new TimedWatcher(cluster, Connection.builder());
    cluster.advance(ofMillis(500));
    int before = probes();

    for (int i = 0; i < 100; i++) {
      watcher.kv.get("key");
      cluster.advance(ofMillis(200));
    }

    assertThat(probes() - before).as("the reads, and an alarm check every 5 s").isEqualTo(100 + 4);
    assertThat(watcher.watch.staleness()).isLessThan(ofMillis(800));
  }

  @Test
  void aSlowClusterCausesNoExtraProbesAndNoWatchFailover() {
    TimedWatcher watcher = new TimedWatcher(cluster, Connection.builder());
    cluster.members().forEach(member -> member.delayPeers(ofMillis(200)));
    cluster.advance(ofSeconds(5));

    int quorumProbes = countRanges(ofSeconds(30));

    assertThat(quorumProbes).as("the client may change its slot once").isLessThanOrEqualTo(31);
    assertThat(watcher.moves()).isZero();
    assertThat(watcher.watch.state()).isEqualTo(WatchState.ACTIVE);
  }

  private int countRanges(Duration time) {
    List<Object> requests = new ArrayList<>();
    cluster.members().forEach(member -> member.load().onRequest(requests::add));
    cluster.advance(time);
    return (int) requests.stream().filter(RangeRequest.class::isInstance).count();
  }

  @Test
  void aHealthyWatchIsNeverStalerThanOneHeartbeat() {
    TimedWatcher watcher = new TimedWatcher(cluster, Connection.builder());

    for (int i = 0; i < 500; i++) {
      cluster.advance(ofMillis(20));
      assertThat(watcher.watch.staleness()).isLessThan(ofMillis(1_300));
    }
  }

  @ParameterizedTest
  @CsvSource({"5, false", "70, false", "400, false", "5, true", "70, true"})
  void aBusyWatchAndAnIdleWatchOfOneClientAreNeverStalerThanOneHeartbeat(
      int pauseMillis, boolean hasTokenExpired) {
    try (var guarded = withJwts(ofSeconds(hasTokenExpired ? 2 : 600))) {
      KvClient writer = KvClient.over(guarded.connect(guarded.newProcess(), withPassword()));
      TimedWatcher busy = new TimedWatcher(guarded, withPassword());
      Watch quiet = busy.kv.watch(KeyRange.key("quiet"), batch -> {});

      while (guarded.now().toSeconds() < 15) {
        TimedWatcher.change(guarded, writer);
        writer.put("elsewhere", "value");
        guarded.advance(ofMillis(pauseMillis));
        assertThat(List.of(busy.watch.staleness(), quiet.staleness()))
            .allSatisfy(staleness -> assertThat(staleness).isLessThan(ofMillis(1_400)));
      }
      assertThat(busy.moves()).isZero();
    }
  }

  @Test
  void anIdleWatchStaysFreshWhileAnotherWatchReplaysHistory() {
    TimedWatcher quiet = new TimedWatcher(cluster, Connection.builder());
    Revision old = quiet.kv.put("old", "value").header().revision();
    cluster.advance(ofSeconds(30));

    Watch late =
        quiet.kv.watch(KeyRange.key("old"), options -> options.startRevision(old), batch -> {});
    cluster.runUntil("it has the change", () -> late.revision().equals(old));

    assertThat(quiet.watch.staleness()).isLessThan(ofMillis(1_300));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesToOtherKeysCostAQuietWatchNoRequest(boolean hasTokenExpired) {
    try (var guarded = withJwts(ofSeconds(hasTokenExpired ? 2 : 600))) {
      SimulatedMember member = guarded.followers().get(0);
      TimedWatcher quiet = TimedWatcher.at(member, guarded, HeartbeatTest::withPassword);
      SimulatedProcess process = guarded.newProcess();
      process.front().offer(List.of(guarded.leader()));
      KvClient writer = KvClient.over(guarded.connect(process, withPassword()));
      guarded.advance(ofSeconds(5));
      List<Object> requests = new ArrayList<>();
      member.load().onRequest(requests::add);

      Duration end = guarded.now().plusSeconds(30);
      while (guarded.now().compareTo(end) < 0) {
        writer.put("elsewhere", "value");
        guarded.advance(ofMillis(100));
        assertThat(quiet.watch.staleness()).isLessThan(ofMillis(1_300));
      }

      assertThat(requests).hasOnlyElementsOfType(RangeRequest.class).hasSizeBetween(30, 31);
    }
  }

  @ParameterizedTest
  @CsvSource({"1200, false", "1200, true", "1500, true", "2000, true"})
  void equallySlowMembersCauseNoFailoverAndNoLogin(int delayMillis, boolean hasTokenExpired) {
    try (var guarded = withJwts(ofSeconds(hasTokenExpired ? 2 : 600))) {
      TimedWatcher watcher = new TimedWatcher(guarded, withPassword());
      guarded.advance(ofSeconds(12));
      List<SimulatedMember> logins = guarded.recordLogins();

      guarded.members().forEach(member -> member.delayClients(ofMillis(delayMillis)));
      guarded.advance(ofSeconds(15));

      assertThat(watcher.moves()).isZero();
      assertThat(logins).isEmpty();
    }
  }

  private static SimulatedCluster withJwts(Duration ttl) {
    var logins = new LoginSetup(ttl, /* isJwt= */ true, /* isStrict= */ true);
    return new SimulatedCluster(
        new EventLoop(1), new ClusterSetup("3.6.5", 3, Integer.MAX_VALUE, Optional.of(logins)));
  }

  private static ConnectionBuilder<Connection> withPassword() {
    return Connection.builder().user("user", "password");
  }

  @Test
  void aWatchAndACacheShowThatTheirOnlyMemberHasAHungDisk() {
    KvClient writer = KvClient.over(cluster.connect());
    SimulatedProcess process = cluster.newProcess();
    Connection connection = cluster.connect(process, Connection.builder());
    connection.replaceEndpoints(List.of(follower.endpoint()));
    KvClient kv = KvClient.over(connection);
    Watch watch = kv.watch(TimedWatcher.RANGE, batch -> {});
    KeyCache cache = kv.cache(TimedWatcher.RANGE);
    List<Object> states = new ArrayList<>();
    watch.onStateChange(states::add);
    cache.onStateChange(states::add);

    follower.lag(ofSeconds(30));
    TimedWatcher.change(cluster, writer);
    cluster.advance(ofSeconds(20));

    assertThat(states).containsExactlyInAnyOrder(WatchState.STALE, CacheState.STALE);
    assertThat(List.of(watch.staleness(), cache.staleness(), kv.caches().get(0).staleness()))
        .allSatisfy(staleness -> assertThat(staleness).isBetween(ofSeconds(20), ofMillis(21_300)));
    assertThat(kv.watches()).allMatch(status -> status.lag().toSeconds() >= 16);
    assertThat(connection.endpoints().get(0).verdict()).isEqualTo(MemberVerdict.STALE);

    states.clear();
    follower.heal();
    cluster.advance(ofSeconds(10));

    assertThat(states).containsExactlyInAnyOrder(WatchState.ACTIVE, CacheState.ACTIVE);
    assertThat(cache.staleness()).isLessThan(ofMillis(1_300));
    assertThat(cache.get("config/key")).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"3.4.23, 5, 7", "3.6.5, 1, 3"})
  void aWatchThatReplaysALongHistoryIsNotFreshBeforeItCanHaveCaughtUp(
      String version, int least, int most) {
    try (var other = new SimulatedCluster(new EventLoop(1), version)) {
      KvClient kv = KvClient.over(other.connect());
      for (int i = 0; i < 1_000; i++) {
        kv.put("other", "value");
      }
      Watch watch =
          kv.watch(
              TimedWatcher.RANGE, options -> options.startRevision(Revision.of(2)), batch -> {});
      kv.put("other", "value");
      other.advance(ofMillis(900));
      Duration before = watch.staleness();

      Duration took = other.runUntil("it is fresh", () -> watch.staleness().compareTo(before) < 0);

      assertThat(before).isGreaterThanOrEqualTo(ofMillis(900));
      assertThat(took.plus(before)).isBetween(ofSeconds(least), ofSeconds(most));
    }
  }

  @Test
  void unconsumedEventsCountAsStaleness() {
    KvClient kv = KvClient.over(cluster.connect());
    WatchIterator changes = kv.watchIterator(TimedWatcher.RANGE);
    TimedWatcher.change(cluster, kv);

    cluster.advance(ofSeconds(10));

    assertThat(changes.watch().staleness()).isBetween(ofMillis(9_900), ofMillis(11_300));
    assertThat(changes.watch().state()).isEqualTo(WatchState.ACTIVE);
  }

  @Test
  void aStateListenerIsNotifiedOfCacheCloseUnlessItHasUnsubscribed() {
    KeyCache cache = KvClient.over(cluster.connect()).cache(TimedWatcher.RANGE);
    List<CacheState> staying = new ArrayList<>();
    List<CacheState> leaving = new ArrayList<>();
    cache.onStateChange(staying::add);
    cache.onStateChange(leaving::add).close();

    cache.close();
    cluster.advance(ofMillis(10));

    assertThat(staying).containsExactly(CacheState.CLOSED);
    assertThat(leaving).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIdleClientNeverLogsInForAHeartbeat(boolean isJwt) {
    var setup =
        new ClusterSetup(
            "3.6.5", 3, Integer.MAX_VALUE, Optional.of(new LoginSetup(ofSeconds(5), isJwt, true)));
    try (var guarded = new SimulatedCluster(new EventLoop(1), setup)) {
      SimulatedMember member = guarded.followers().get(0);
      TimedWatcher watcher =
          TimedWatcher.at(member, guarded, () -> Connection.builder().user("user", "password"));
      guarded.advance(ofSeconds(70)); // a stream asks for the version once
      List<Object> requests = new ArrayList<>();
      guarded.members().forEach(each -> each.load().onRequest(requests::add));

      guarded.advance(ofMinutes(1));

      assertThat(requests).noneMatch(AuthenticateRequest.class::isInstance).hasSizeLessThan(70);
      assertThat(watcher.watch.staleness()).isLessThan(ofMillis(1_300));

      member.isolate();

      assertThat(guarded.runUntil("the watch has moved", () -> watcher.moves() == 1))
          .isLessThan(ofMillis(3_500));
    }
  }
}
