package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.cluster.maintenance.Alarm;
import dev.rondo.etcd.cluster.maintenance.AlarmType;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.coordination.registry.DirectoryStatus;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.testing.CapturedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time how soon a client avoids a corrupt member, and what the check costs. */
class CorruptAlarmTest {
  /** The interval between two checks, and the time for the response. */
  private static final Duration ONE_CHECK = ofMillis(5_100);

  private static final Duration IDLE_CHECK = ofSeconds(71);

  @RegisterExtension final CapturedLog log = new CapturedLog();
  private SimulatedCluster cluster = new SimulatedCluster(1);

  private Etcd connect() {
    return cluster.newProcess().connect(Etcd.builder());
  }

  private void readFor(Etcd etcd, Duration time) {
    for (Duration end = cluster.now().plus(time); cluster.now().compareTo(end) < 0; ) {
      etcd.kv().get("key");
      etcd.kv().get("key", get -> get.serializable());
      cluster.advance(ofMillis(50));
    }
  }

  private int readsAt(SimulatedMember member, Runnable action) {
    int before = member.load().reads();
    action.run();
    return member.load().reads() - before;
  }

  private SimulatedMember watchedMember() {
    return cluster.members().stream()
        .filter(member -> !member.watchedKeys().isEmpty())
        .findAny()
        .orElseThrow();
  }

  private static Alarm alarmFor(SimulatedMember member) {
    return new Alarm(MemberId.of(member.id()), AlarmType.CORRUPT);
  }

  @ParameterizedTest
  @EnumSource
  void readsAvoidACorruptLeaderUntilTheAlarmIsDisarmed(PickPolicy policy) {
    try (Etcd etcd = cluster.newProcess().connect(Etcd.builder().policy(policy))) {
      SimulatedMember leader = cluster.leader();
      readFor(etcd, ofSeconds(1));

      cluster.consensus().raiseCorruptAlarm(leader.id());
      readFor(etcd, ONE_CHECK);

      assertThat(readsAt(leader, () -> readFor(etcd, ofSeconds(20)))).isZero();
      cluster.consensus().disarmAlarms();
      cluster.advance(ONE_CHECK);
      assertThat(etcd.maintenance().knownAlarms()).isEmpty();
      assertThat(readsAt(leader, () -> readFor(etcd, ofSeconds(2)))).isPositive();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ENDPOINTS", "NAME", "CONNECTIONS"})
  void theStatusAndOneWarningReportTheCorruptMember(Addressing front) {
    try (Etcd etcd = cluster.newProcess(front).connect(Etcd.builder())) {
      SimulatedMember follower = cluster.followers().get(0);
      readFor(etcd, ofSeconds(10));

      cluster.consensus().raiseCorruptAlarm(follower.id());
      readFor(etcd, ONE_CHECK);

      assertThat(readsAt(follower, () -> readFor(etcd, ofSeconds(20)))).isZero();
      assertThat(etcd.maintenance().knownAlarms()).containsExactly(alarmFor(follower));
      assertThat(etcd.connection().members())
          .filteredOn(member -> member.verdict() == MemberVerdict.CORRUPT)
          .singleElement()
          .satisfies(member -> assertThat(member.id()).contains(MemberId.of(follower.id())))
          .extracting(KnownMember::reason)
          .asString()
          .contains("CORRUPT");
      assertThat(log.text())
          .containsOnlyOnce("etcd has raised the CORRUPT alarm for member " + follower.id());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void aNewClientNeverReadsFromTheCorruptMember(long seed) {
    cluster = new SimulatedCluster(seed);
    SimulatedMember follower = cluster.followers().get(0);
    cluster.consensus().raiseCorruptAlarm(follower.id());

    try (Etcd etcd = connect()) {
      assertThat(readsAt(follower, () -> readFor(etcd, ofSeconds(2)))).isZero();
    }
  }

  @Test
  void readsWaitForAnElectionInsteadOfGoingToTheCorruptMember() {
    try (Etcd etcd = connect()) {
      SimulatedMember corrupt = cluster.followers().get(0);
      cluster.consensus().raiseCorruptAlarm(corrupt.id());
      readFor(etcd, ONE_CHECK);

      cluster.leader().kill();

      assertThat(readsAt(corrupt, () -> readFor(etcd, ofSeconds(10)))).isZero();
    }
  }

  @Test
  void aRejectedWriteRevealsTheAlarmAtOnce() {
    try (Etcd etcd = connect()) {
      SimulatedMember follower = cluster.followers().get(0);
      readFor(etcd, ofSeconds(1));
      cluster.consensus().raiseCorruptAlarm(follower.id());

      assertThatThrownBy(() -> etcd.kv().put("key", "value"))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CORRUPT));
      cluster.advance(ofMillis(50));

      assertThat(etcd.maintenance().knownAlarms()).containsExactly(alarmFor(follower));
    }
  }

  @Test
  void anIdleWatchFailsOverFromACorruptMemberEvenIfItsRevisionIsCompacted() {
    try (Etcd etcd = connect()) {
      Watch watch = etcd.kv().watch(KeyRange.key("quiet"), batch -> {});
      List.of("a", "b", "c").forEach(key -> etcd.kv().put(key, "value"));
      cluster.consensus().compact(cluster.history().current().revision());
      cluster.advance(ofSeconds(20));
      SimulatedMember corrupt = watchedMember();

      cluster.consensus().raiseCorruptAlarm(corrupt.id());
      cluster.advance(IDLE_CHECK);

      assertThat(corrupt.watchedKeys()).isEmpty();
      assertThat(watchedMember().watchedKeys()).containsExactly("quiet");
      assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    }
  }

  @Test
  void leasesAreStillRenewedAtACorruptLeader() {
    try (Etcd etcd = connect()) {
      KeptLease lease = etcd.leases().keep(ofSeconds(5));

      cluster.consensus().raiseCorruptAlarm(cluster.leader().id());
      cluster.advance(ofMinutes(2));

      assertThat(lease.status().state()).isEqualTo(LeaseState.ACTIVE);
      assertThat(cluster.followers()).allMatch(follower -> follower.renewals() == 0);
      cluster.consensus().disarmAlarms();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void ifAllMembersAreCorruptWatchesStayAndReadsNeedTwoMembers(int members) {
    cluster =
        new SimulatedCluster(
            new EventLoop(1),
            new ClusterSetup("3.6.5", members, Integer.MAX_VALUE, Optional.empty()));
    try (Etcd etcd = connect()) {
      etcd.kv().put("key", "value");
      Watch watch = etcd.kv().watch(KeyRange.key("key"), batch -> {});
      cluster.advance(ofSeconds(20));
      SimulatedMember watched = watchedMember();

      cluster.members().forEach(member -> cluster.consensus().raiseCorruptAlarm(member.id()));
      cluster.advance(IDLE_CHECK);

      assertThat(log.text()).containsOnlyOnce("etcd has raised the CORRUPT alarm for member 1");
      if (members == 1) {
        assertThatThrownBy(() -> etcd.kv().get("key"))
            .isInstanceOfSatisfying(
                EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CORRUPT));
      } else {
        assertThat(etcd.kv().get("key")).isPresent();
      }
      assertThat(etcd.kv().get("key", get -> get.serializable())).isPresent();
      assertThat(watchedMember()).isEqualTo(watched);
      assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    }
  }

  @Test
  void anAlarmWithoutAMemberGivesNoMemberAVerdict() {
    try (Etcd etcd = connect()) {
      cluster.consensus().raiseCorruptAlarm(0);

      readFor(etcd, ofSeconds(10));

      assertThat(log.text()).containsOnlyOnce("etcd has raised the CORRUPT alarm for the cluster");
      assertThat(etcd.connection().members())
          .noneMatch(member -> member.verdict() == MemberVerdict.CORRUPT);
    }
  }

  @Test
  void aDirectoryKeepsItsInstancesAsStaleWhileItsCacheCannotReload() {
    cluster =
        new SimulatedCluster(
            new EventLoop(1), new ClusterSetup("3.6.5", 1, Integer.MAX_VALUE, Optional.empty()));
    try (Etcd etcd = connect()) {
      ServiceRegistry<String> registry = etcd.coordination().registry("services/", Codec.utf8());
      etcd.kv().put("services/shop/1", "here");
      ServiceDirectory<String> directory = registry.directory();
      directory.awaitLoaded(ofSeconds(5));
      KeyCache cache = etcd.kv().cache(KeyRange.prefix("services/"));

      cluster.consensus().raiseCorruptAlarm(0);
      cluster.advance(IDLE_CHECK);
      List<CacheSnapshot> starts = new ArrayList<>();
      cache.onChange(
          new CacheListener() {
            @Override
            public void onStart(CacheSnapshot start) {
              starts.add(start);
            }

            @Override
            public void onChange(CacheBatch batch) {}
          });
      cluster.advance(ONE_CHECK);

      assertThat(directory.instances("shop")).containsValue("here");
      assertThat(directory.status().state()).isEqualTo(DirectoryStatus.State.STALE);
      assertThat(starts).isEmpty();

      cluster.consensus().disarmAlarms();
      cluster.advance(ONE_CHECK.multipliedBy(2));

      assertThat(directory.status().state()).isEqualTo(DirectoryStatus.State.ACTIVE);
      assertThat(starts).singleElement().isEqualTo(cache.snapshot());
    }
  }

  @Test
  void aFrozenMemberDoesNotUseUpALongTimeout() {
    try (Etcd etcd = connect()) {
      var kv = etcd.kv().async().with(call -> call.timeout(ofMinutes(9)));
      cluster.consensus().raiseCorruptAlarm(0);
      readFor(etcd, ONE_CHECK);

      cluster.followers().get(0).freeze();
      var reads = Stream.generate(() -> kv.get("key")).limit(9).toList();

      assertThat(cluster.time(() -> reads.forEach(cluster::await))).isLessThan(ofSeconds(6));
    }
  }

  @Test
  void aSlowMemberStillConfirmsARead() {
    try (Etcd etcd = connect()) {
      etcd.kv().put("key", "");
      cluster.consensus().raiseCorruptAlarm(0);
      readFor(etcd, ONE_CHECK);

      cluster.followers().forEach(follower -> follower.delayClients(Duration.ofMillis(1_500)));

      assertThat(etcd.kv().get("key")).isPresent();
    }
  }

  @Test
  void aLockIsKeptThroughAnAlarmThatFailsAllReads() {
    cluster =
        new SimulatedCluster(
            new EventLoop(1), new ClusterSetup("3.6.5", 1, Integer.MAX_VALUE, Optional.empty()));
    try (Etcd etcd = connect()) {
      HeldLock held = etcd.coordination().lock("lock").acquire(ofSeconds(5));
      List<Object> losses = new ArrayList<>();
      held.onLoss(() -> losses.add("lost"));
      var waiter = etcd.coordination().lock("lock").acquireAsync(ofMinutes(10));

      cluster.advance(ofSeconds(1));
      cluster.consensus().raiseCorruptAlarm(0);
      cluster.advance(ofMinutes(3));
      cluster.consensus().disarmAlarms();
      cluster.advance(ONE_CHECK.multipliedBy(2));

      assertThat(losses).isEmpty();
      assertThat(waiter).isNotDone();
      held.close();
      cluster.await(waiter).close();
    }
  }

  @Test
  void anAlarmIsRememberedThroughAnOutageAndItsEndIsSeenAfterTheTokenHasExpired() {
    var logins = new LoginSetup(ofSeconds(20), /* isJwt= */ true, /* isStrict= */ true);
    cluster = new SimulatedCluster(new EventLoop(1), ClusterSetup.of("3.7.4").withLogins(logins));
    SimulatedProcess process = cluster.newProcess();
    try (Etcd etcd = process.connect(Etcd.builder().user("shop", "password"))) {
      SimulatedMember follower = cluster.followers().get(0);
      cluster.consensus().raiseCorruptAlarm(follower.id());
      readFor(etcd, ofSeconds(1));

      cluster.members().forEach(SimulatedMember::kill);
      cluster.advance(ofMinutes(1));
      cluster.members().forEach(SimulatedMember::heal);

      assertThat(readsAt(follower, () -> readFor(etcd, ofSeconds(5)))).isZero();
      cluster.advance(ofMinutes(1));
      cluster.consensus().disarmAlarms();
      cluster.advance(ONE_CHECK.multipliedBy(2));
      assertThat(etcd.maintenance().knownAlarms()).isEmpty();
      assertThat(log.text()).containsOnlyOnce("etcd has raised the CORRUPT alarm for member");
    }
  }

  @Test
  void aBusyClientSendsOneStatusRequestEveryFiveSeconds() {
    try (Etcd etcd = cluster.newProcess().connect(Etcd.builder().policy(PickPolicy.ROUND_ROBIN))) {
      readFor(etcd, ofSeconds(1));
      int before = probes();

      readFor(etcd, ofSeconds(50));

      assertThat(probes() - before).isEqualTo(10);
    }
  }

  private int probes() {
    return cluster.members().stream().mapToInt(member -> member.load().probes()).sum();
  }
}
