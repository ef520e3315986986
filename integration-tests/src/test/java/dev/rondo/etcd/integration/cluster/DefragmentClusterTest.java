package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.cluster.maintenance.DefragmentEvent;
import dev.rondo.etcd.cluster.maintenance.DefragmentEvent.LeaderMoved;
import dev.rondo.etcd.cluster.maintenance.DefragmentEvent.Started;
import dev.rondo.etcd.cluster.maintenance.DefragmentedMember;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.integration.rig.BackgroundLoad.LoadCall;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link MaintenanceClient#defragmentCluster()}. */
@ParameterizedClass(name = "{0}")
@MethodSource("rigs")
@Timeout(300)
class DefragmentClusterTest {
  private static final int MEBIBYTE = 1 << 20;

  @Parameter @AutoClose FaultRig rig;
  private final List<DefragmentEvent> events = new CopyOnWriteArrayList<>();

  static Stream<FaultRig> rigs() {
    return EtcdBackend.all().stream().map(FaultRig::new);
  }

  @Test
  void defragmentsFollowersFirstFromOneEndpointAndThenHasNothingToGain() {
    rig.start();
    EtcdMember leader = rig.leader();
    Etcd operator = rig.connect(rig.follower());
    leaveFreeSpace(operator.kv(), 4);

    List<DefragmentedMember> members =
        operator.maintenance().defragmentCluster(options -> options.listener(events::add));

    assertThat(members).extracting(DefragmentedMember::name).hasSize(3).doesNotHaveDuplicates();
    assertThat(members.get(2).name()).isEqualTo(leader.name());
    for (DefragmentedMember member : members) {
      assertThat(member.sizeBefore()).isGreaterThan(4 * MEBIBYTE);
      assertThat(member.sizeAfter()).isLessThan(MEBIBYTE);
      assertThat(rig.cluster().memberWithId(member.id().value()).status().getDbSize())
          .isLessThan(MEBIBYTE);
    }
    assertThat(events)
        .containsExactly(
            started(members.get(0)),
            members.get(0),
            started(members.get(1)),
            members.get(1),
            new LeaderMoved(members.get(0).id(), members.get(0).name()),
            started(members.get(2)),
            members.get(2));
    assertThat(rig.leader().name()).isEqualTo(members.get(0).name());

    events.clear();
    var again =
        operator
            .maintenance()
            .async()
            .defragmentCluster(options -> options.minFreeBytes(MEBIBYTE).listener(events::add));
    assertThat(again.join()).hasSize(3).allMatch(DefragmentedMember::wasSkipped).isEqualTo(events);
  }

  private static Started started(DefragmentedMember member) {
    return new Started(member.id(), member.name());
  }

  @FullRun.Scenarios
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void noLeaseLockOrWatchIsLostUnderLoad(int size) {
    rig.start(rig.backend().cluster().members(size));
    EtcdMember leader = rig.leader();
    Etcd user = rig.connect();
    fill(user.kv(), "kept/", 48);
    leaveFreeSpace(user.kv(), 16); // last, because later writes would reuse the space
    RecordedEvents watched = new RecordedEvents();
    user.kv().watch(KeyRange.prefix("load/"), watched);
    Duration ttl = ofSeconds(10); // as the lock's

    try (KeptLease lease = user.leases().keep(ttl);
        HeldLock lock = user.coordination().lock("locks/a").acquire(PATIENCE);
        BackgroundLoad load = BackgroundLoad.start(user.kv(), "load/", 4, 4)) {
      user.kv().put("leased", "", put -> put.lease(lease.id()));
      load.awaitEachCaller();

      var members =
          rig.connect(rig.follower())
              .maintenance()
              .defragmentCluster(
                  options ->
                      options.listener(
                          event -> {
                            if (event instanceof Started turn) {
                              assertThat(otherThan(turn).status().getLeader())
                                  .isNotEqualTo(turn.id().value());
                              if (turn.name().equals(leader.name())) {
                                leader.pause(); // as if its database were much larger
                                Sleep.of(ttl.plusSeconds(1));
                                leader.resume();
                              }
                            }
                          }));

      assertThat(members).hasSize(size).allMatch(each -> each.sizeAfter() < each.sizeBefore());
      load.awaitEachCaller();
      List<LoadCall> calls = load.stop();
      BackgroundLoad.assertNoReadFailed(calls);
      load.assertAppliedAtMostOnce(calls);
      assertThat(lease.whenLost()).isNotDone();
      assertThat(user.kv().get("leased")).isPresent();
      assertThat(lock.confirm()).isTrue();
      watched.awaitChanges(
          user.kv().get(KeyRange.prefix("load/")).kvs().stream()
              .mapToInt(kv -> (int) kv.version())
              .sum());
      assertThat(watched.ends).isEmpty();
    }
  }

  private EtcdMember otherThan(Started turn) {
    return rig.others(named(turn.name()))[0];
  }

  private EtcdMember named(String name) {
    return rig.cluster().members().stream()
        .filter(member -> member.name().equals(name))
        .findAny()
        .orElseThrow();
  }

  @FullRun.Scenarios
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void takesNoStepWhileAMemberIsDown(int size) {
    rig.start(rig.backend().cluster().members(size));
    Etcd operator = rig.connect(rig.leader());
    EtcdMember down = rig.follower();
    down.kill();

    EtcdException failure =
        failureOf(() -> operator.maintenance().defragmentCluster(o -> o.listener(events::add)));

    assertThat(failure.code()).isEqualTo(Code.UNHEALTHY);
    assertThat(failure)
        .hasMessageContainingAll(down.name() + " is not serving", "were defragmented: none");
    assertThat(events).isEmpty();
  }

  @FullRun.Scenarios
  @Test
  void takesNoStepWhileAMemberIsPartitionedFromTheCluster() {
    rig.requireAmong(EtcdBackend.partitionable());
    rig.start(rig.backend().cluster().members(3).partitionable());
    Etcd operator = rig.connect();
    rig.follower().isolate();

    EtcdException failure =
        failureOf(() -> operator.maintenance().defragmentCluster(o -> o.listener(events::add)));

    assertThat(failure.code()).isEqualTo(Code.UNHEALTHY);
    assertThat(events).isEmpty();
  }

  @FullRun.Scenarios
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void stopsIfAMemberIsKilledDuringItsTurn(int size) {
    rig.start(rig.backend().cluster().members(size));
    Etcd operator = rig.connect();
    fill(operator.kv(), "kept/", 32);

    EtcdException failure =
        failureOf(
            () ->
                operator
                    .maintenance()
                    .defragmentCluster(
                        options ->
                            options.listener(
                                event -> {
                                  events.add(event);
                                  if (events.size() == 3) {
                                    named(((Started) event).name()).kill();
                                  }
                                })));

    assertThat(events).hasSize(3);
    assertThat(failure)
        .hasMessageContainingAll(
            ((Started) events.get(2)).name() + " failed during its defragmentation",
            "were defragmented: " + ((Started) events.get(0)).name());
    operator.kv().put("the quorum", "remains");
  }

  @FullRun.Scenarios
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void stopsIfTheLeaderIsKilledDuringAnotherMembersTurn(int size) {
    rig.start(rig.backend().cluster().members(size));
    Etcd operator = rig.connect();
    EtcdMember leader = rig.leader();

    EtcdException failure =
        failureOf(
            () ->
                operator
                    .maintenance()
                    .defragmentCluster(
                        options ->
                            options.listener(
                                event -> {
                                  events.add(event);
                                  if (events.size() == 1) {
                                    leader.kill();
                                  }
                                })));

    assertThat(failure.code()).isEqualTo(Code.UNHEALTHY);
    assertThat(events).hasSize(2);
    operator.kv().put("the quorum", "remains");
  }

  @FullRun.Scenarios
  @Test
  void givesUpOnAFrozenMemberAfterTheMemberTimeout() {
    rig.start();
    Etcd operator = rig.connect();

    EtcdException failure =
        failureOf(
            () ->
                operator
                    .maintenance()
                    .defragmentCluster(
                        options ->
                            options
                                .memberTimeout(ofSeconds(2))
                                .listener(
                                    event -> {
                                      events.add(event);
                                      named(((Started) event).name()).pause();
                                    })));

    assertThat(failure).hasMessageContaining("did not finish within the memberTimeout of 2 s");
    assertThat(events).hasSize(1);
  }

  @Test
  void freesSpaceWhileNoSpaceIsRaised() {
    rig.start(rig.backend().cluster().members(3).quota(8 * MEBIBYTE));
    Etcd operator = rig.connect(rig.follower());
    MaintenanceClient maintenance = operator.maintenance();
    Bytes value = Bytes.of(new byte[MEBIBYTE / 2]);
    await().until(() -> failureOf(() -> operator.kv().put(Bytes.utf8("a"), value)) != null);
    await().until(() -> !maintenance.alarms().isEmpty());
    compact(operator.kv());

    assertThat(maintenance.defragmentCluster())
        .hasSize(3)
        .allMatch(member -> member.sizeAfter() < 2 * MEBIBYTE);

    assertThat(maintenance.alarms()).isNotEmpty().allSatisfy(maintenance::disarm);
    operator.kv().put(Bytes.utf8("a"), value);
  }

  @Test
  void takesNoFurtherStepAfterACancellationOrAFailedListener() {
    rig.start();
    MaintenanceClient maintenance = rig.connect().maintenance();
    long leader = rig.leader().id();
    var self = new CompletableFuture<CompletableFuture<?>>();

    self.complete(
        maintenance
            .async()
            .defragmentCluster(
                options ->
                    options.listener(
                        event -> {
                          events.add(event);
                          self.join().cancel(false);
                        })));
    await().until(() -> self.join().isCancelled());
    var mistake = EtcdException.forTest(Code.UNAVAILABLE);
    assertThatThrownBy(
            () ->
                maintenance.defragmentCluster(
                    options ->
                        options.listener(
                            event -> {
                              if (event instanceof DefragmentedMember) {
                                throw mistake;
                              }
                            })))
        .isSameAs(mistake);

    assertThat(events).hasSize(1);
    assertThat(rig.leader().id()).isEqualTo(leader);
  }

  @Test
  void rejectsASingleMemberAndAProxyThatHidesTheMembers() {
    EtcdCluster cluster = rig.start(rig.backend().cluster());

    assertThat(failureOf(() -> rig.connect().maintenance().defragmentCluster()))
        .hasMessageContainingAll("fewer than three voting members", "defragmentMember(id)");

    if (cluster.executable().isPresent()) {
      try (GrpcProxy proxy = GrpcProxy.start(cluster);
          Etcd behind = Etcd.builder().endpoints(proxy.endpoint()).build()) {
        assertThat(failureOf(() -> behind.maintenance().defragmentCluster()))
            .hasMessageContaining("hides the members");
      }
    }
  }

  private static EtcdException failureOf(Runnable call) {
    return catchThrowableOfType(EtcdException.class, call::run);
  }

  private void leaveFreeSpace(KvClient kv, int mebibytes) {
    fill(kv, "deleted/", mebibytes);
    kv.delete(KeyRange.prefix("deleted/"));
    compact(kv);
  }

  private static void fill(KvClient kv, String prefix, int mebibytes) {
    KvClient patient = kv.with(call -> call.timeout(PATIENCE).idempotent(true));
    for (int i = 0; i < mebibytes; i++) {
      patient.put(Bytes.utf8(prefix + i), Bytes.of(new byte[MEBIBYTE]));
    }
  }

  /** Compacts the history, and waits until all members have removed it. */
  private void compact(KvClient kv) {
    kv.compact(kv.get(KeyRange.prefix("none/")).header().revision(), o -> o.physical());
    for (EtcdMember member : rig.cluster().members()) {
      member.awaitApplied();
      if (rig.backend().isReal()) {
        await()
            .until(() -> Files.readString(member.log()).contains("finished scheduled compaction"));
      }
    }
  }
}
