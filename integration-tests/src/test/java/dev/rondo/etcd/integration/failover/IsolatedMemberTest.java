package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.integration.kv.KvCall.KvCallResult.servers;
import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.integration.rig.FaultRig.awaitNoLeaderAt;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static dev.rondo.etcd.testing.fault.MemberRole.LEADER;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Rotated;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.integration.WireMember;
import dev.rondo.etcd.integration.kv.KvCall;
import dev.rondo.etcd.integration.kv.KvCall.KvCallResult;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.ActiveFault;
import dev.rondo.etcd.testing.fault.MemberRole;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests single calls at a member that is isolated from its peers, but that clients still reach. */
@WithFaultRig
@Timeout(180)
class IsolatedMemberTest {
  private static final Duration DEADLINE = ofSeconds(5);
  private static final Duration WIRE_DEADLINE = ofSeconds(2);

  /** Enough calls to reach each of three members three times. */
  private static final int CALLS = 9;

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  private EtcdMember leader;
  private EtcdMember follower;

  private void start() {
    rig.start(PARTITIONABLE);
    leader = rig.leader();
    follower = rig.follower();
  }

  /** Returns a client of these members that has made a call. */
  private KvClient connect(Duration timeout, EtcdMember... members) {
    KvClient kv = rig.connect(members).kv();
    kv.put("key", "before");
    return kv.with(call -> call.timeout(timeout));
  }

  @Test
  @Measured
  void quorumCallsFailOverWhileTheIsolatedMemberStillServesSerializableReads() {
    start();
    KvClient reader = rig.connect(PickPolicy.ROUND_ROBIN).kv();
    KvClient writer =
        rig.connect(PickPolicy.ROUND_ROBIN).kv(); // one refusal is enough for a client
    KvClient local = rig.connect(PickPolicy.ROUND_ROBIN, follower).kv();
    rig.begin(ISOLATED, follower);
    awaitNoLeaderAt(follower);
    rig.events().clear();

    Set<Long> served = new HashSet<>();
    for (int i = 0; i < 60; i++) {
      served.addAll(servers(List.of(KvCall.GET.tried(reader, "a"), KvCall.PUT.tried(writer, "a"))));
    }

    assertThat(served).hasSize(2).doesNotContain(follower.id());
    assertThat(servers(KvCall.LOCAL_GET.tried(1, local))).containsOnly(follower.id());
    Endpoint endpoint = Endpoint.parse(follower.endpoint());
    var rotations =
        Stream.of("get", "put").map(call -> new Rotated(call, endpoint, Code.NO_LEADER)).toList();
    await().untilAsserted(() -> assertThat(rig.events()).containsAll(rotations));
    Timed.check(
        () -> assertThat(rig.events()).noneMatch(ConnectionEvent.Disconnected.class::isInstance));
  }

  @ParameterizedTest(name = "the leader reports the timeout of its probe: {0}")
  @ValueSource(booleans = {false, true})
  @Measured
  void anIsolatedLeaderGetsNoNewWritesAndItsPendingWritesFailEarly(boolean hasServerTimeouts) {
    // With this timeout, it still leads when the first probe of its quorum times out.
    rig.start(rig.members().partitionable().electionTimeout(ofSeconds(2)));
    var tuning = GrpcTuning.builder();
    if (hasServerTimeouts) {
      tuning.interceptor(new ServerTimeouts());
    }
    Etcd client = rig.connect(builder -> builder.grpc(tuning.build()));
    Calls calls = Calls.over(client.connection());
    leader = rig.leader();
    await().until(() -> calls.leader().isPresent());

    rig.begin(ISOLATED, leader);
    var taken = client.kv().async().put("taken", "value");
    await().until(() -> calls.leader().isEmpty()); // no endpoint gets writes
    var held = client.kv().async().put("held", "value");
    boolean wasLeading = leader.status().getLeader() == leader.id();

    assertThat(CompletableFuture.allOf(taken, held).exceptionally(failure -> null))
        .succeedsWithin(PATIENCE);
    Timed.check(
        () -> {
          assertThat(wasLeading).as("the old leader would have taken the write").isTrue();
          assertThat(held).isCompleted();
          assertThatThrownBy(taken::join)
              .cause()
              .isInstanceOf(OutcomeUnknownException.class)
              .hasMessageContaining("the member has no quorum");
        });
  }

  @Test
  void callsSwitchToNewEndpointsAfterTheMemberDetectsItsIsolation() {
    assertCallsFollowNewEndpoints(call -> {}, () -> awaitNoLeaderAt(follower));
  }

  @Test
  @FullRun.Scenarios
  void callsSwitchToNewEndpointsBeforeTheMemberDetectsItsIsolation() {
    assertCallsFollowNewEndpoints(call -> call.timeout(DEADLINE), () -> {});
  }

  private void assertCallsFollowNewEndpoints(
      Consumer<CallSettings.Builder> options, Runnable wait) {
    start();
    Etcd client = rig.connect(follower);
    KvClient kv = client.kv().with(options);
    assertThat(servers(KvCall.GET.tried(1, kv))).containsOnly(follower.id());
    rig.begin(ISOLATED, follower);
    wait.run();
    CompletableFuture<?> waiting = kv.async().get("key");

    client.connection().replaceEndpoints(FaultRig.endpoints(rig.others(follower)));

    assertThat(servers(KvCall.GET.tried(CALLS, kv))).doesNotContain(follower.id());
    assertThat(servers(KvCall.PUT.tried(CALLS, kv))).doesNotContain(follower.id());
    assertThat(waiting).succeedsWithin(PATIENCE);
  }

  /** Until the member notices, it accepts writes that it cannot forward. Then it rejects them. */
  @ParameterizedTest
  @EnumSource(names = {"PUT", "DELETE", "TXN"})
  @FullRun.Scenarios
  void writesFailOverAfterAtMostOneUnknownOutcome(KvCall write) {
    start();
    KvClient kv = connect(DEADLINE, follower, leader);

    rig.begin(ISOLATED, follower);
    List<KvCallResult> before = write.tried(2, kv.with(call -> call.timeout(ofSeconds(1))));
    awaitNoLeaderAt(follower);

    assertThat(servers(write.tried(CALLS, kv))).doesNotContain(follower.id());
    assertThat(failures(before))
        .hasSizeLessThanOrEqualTo(1)
        .allSatisfy(
            failure ->
                assertThat(failure)
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining(follower.endpoint()));
  }

  private static Stream<EtcdException> failures(List<KvCallResult> calls) {
    return calls.stream().filter(KvCallResult::hasFailed).map(KvCallResult::failure);
  }

  @ParameterizedTest
  @EnumSource
  @FullRun.Scenarios
  void eachReadIsAnsweredByAnotherMemberWithinItsDeadline(MemberRole role) {
    start();
    EtcdMember isolated = role == LEADER ? leader : follower;
    KvClient kv = connect(DEADLINE, isolated, role == LEADER ? follower : leader);

    rig.begin(ISOLATED, isolated);

    assertThat(servers(KvCall.GET.tried(CALLS, kv))).doesNotContain(isolated.id());
  }

  @Test
  @FullRun.Scenarios
  void aFollowerAnswersAReadOnceThereIsAnotherLeader() {
    start();
    KvClient kv = connect(DEADLINE, follower);

    rig.begin(ISOLATED, leader);

    assertThat(failures(KvCall.GET.tried(2, kv))).isEmpty();
  }

  /** The deadline ends before the client retries elsewhere. The member may detect that first. */
  @Test
  @FullRun.Scenarios
  void atMostOneOfTwoReadsWithAShortDeadlineFails() {
    start();
    KvClient kv = connect(ofMillis(700), follower, leader);

    rig.begin(ISOLATED, follower);

    assertThat(failures(KvCall.GET.tried(2, kv)).map(EtcdException::code))
        .hasSizeLessThanOrEqualTo(1)
        .isSubsetOf(Code.DEADLINE_EXCEEDED, Code.SERVER_DEADLINE_EXCEEDED);
  }

  @Test
  @FullRun.Scenarios
  void serializableReadsReturnAStaleRevisionUntilThePartitionHeals() {
    start();
    KvClient all = connect(DEADLINE);
    KvClient alone = connect(DEADLINE, follower);

    ActiveFault isolation = rig.begin(ISOLATED, follower);
    List<KvCallResult> reads = new ArrayList<>(KvCall.LOCAL_GET.tried(2, alone));
    awaitNoLeaderAt(follower);
    Revision written = all.put("key", "after").header().revision();
    reads.addAll(KvCall.LOCAL_GET.tried(2, alone));
    reads.addAll(KvCall.LOCAL_TXN.tried(1, alone));
    isolation.close();

    assertThat(servers(reads)).containsOnly(follower.id());
    assertThat(reads).allSatisfy(read -> assertThat(read.header().revision()).isLessThan(written));
    await().until(() -> KvCall.LOCAL_GET.of(alone, "key").revision(), written::equals);
  }

  @Test
  @FullRun.Scenarios
  void aFewReadsNeedOneRetryAndWritesNeedNone() {
    start();
    int calls = Lengths.of(150, 1_500);
    RequestCounter attempts = RequestCounter.ofService(KVGrpc.SERVICE_NAME);
    GrpcTuning counting = GrpcTuning.builder().interceptor(attempts).build();
    // the default policy would send copies as well
    Etcd client =
        rig.connect(builder -> builder.policy(PickPolicy.LEADER_FOR_WRITES).grpc(counting));
    client.kv().put("key", "before");
    rig.begin(ISOLATED, follower);
    awaitNoLeaderAt(follower);

    List<Integer> needed = new ArrayList<>();
    for (KvCall call : List.of(KvCall.GET, KvCall.PUT, KvCall.DELETE, KvCall.TXN)) {
      for (int i = 0; i < calls; i++) {
        int before = attempts.count();
        call.of(client.kv().with(options -> options.timeout(DEADLINE)), "key");
        needed.add(attempts.count() - before);
      }
    }

    assertThat(needed).isSubsetOf(1, 2);
    assertThat(Collections.frequency(needed, 2)).isBetween(1, calls / 20);
    assertThat(needed.subList(calls, needed.size())).containsOnly(1);
  }

  @Test
  @FullRun.Scenarios
  void anIsolatedLeaderServesNeitherWritesNorLinearizableReads() {
    WireMember alone = startWithWireToLeader();
    List<Runnable> calls =
        List.of(
            () -> alone.kv(WIRE_DEADLINE).put(WireMember.put("lost", "lost")),
            () -> alone.kv(WIRE_DEADLINE).range(WireMember.get("key")));

    ActiveFault isolation = rig.begin(ISOLATED, leader);
    var early = calls.stream().map(CompletableFuture::runAsync).toList();
    try (var majority = WireMember.of(rig.cluster().awaitLeaderOtherThan(leader).endpoint())) {
      majority.kv().put(WireMember.put("key", "after"));
    }

    for (CompletableFuture<Void> call : early) {
      assertThat(call)
          .failsWithin(PATIENCE)
          .withThrowableThat()
          .withCauseInstanceOf(StatusRuntimeException.class);
    }
    calls.forEach(call -> assertThatThrownBy(call::run).isInstanceOf(StatusRuntimeException.class));
    assertLocalValueIsBefore(alone);
    assertMembersAgreeAfter(isolation, "after");
  }

  @Test
  @FullRun.Scenarios
  @Measured
  void callsAndWatchesThatRequireALeaderFailSoonAfterTheLeaderStepsDown() {
    WireMember alone = startWithWireToLeader();
    WireMember strict = alone.requiringLeader();
    CompletableFuture<Status> watchEnd = strict.watch("key");

    ActiveFault isolation = rig.begin(ISOLATED, leader);
    awaitNoLeaderAt(leader);
    long noticed = System.nanoTime();
    assertNoLeader(() -> strict.kv(WIRE_DEADLINE).put(WireMember.put("lost", "lost")));
    assertNoLeader(() -> strict.kv(WIRE_DEADLINE).range(WireMember.get("key")));
    Duration refused = Duration.ofNanos(System.nanoTime() - noticed);
    assertThat(watchEnd).succeedsWithin(PATIENCE);
    Duration ended = Duration.ofNanos(System.nanoTime() - noticed);

    assertThat(watchEnd.join().asException()).hasMessage("UNAVAILABLE: etcdserver: no leader");
    assertLocalValueIsBefore(alone);
    rig.figure("leader isolated: calls are refused", ofMillis(100)).check(refused);
    // etcd checks once per election timeout, and ends streams after the third check
    rig.figure("leader isolated: a stream is ended", ofSeconds(4)).check(ended);
    assertMembersAgreeAfter(isolation, "before");
  }

  private WireMember startWithWireToLeader() {
    start();
    connect(PATIENCE);
    WireMember wire = WireMember.of(leader.endpoint());
    rig.afterTest(wire::close);
    await().untilAsserted(() -> assertLocalValueIsBefore(wire));
    return wire;
  }

  private static void assertLocalValueIsBefore(WireMember member) {
    RangeRequest local = WireMember.get("key").toBuilder().setSerializable(true).build();
    assertThat(member.kv(WIRE_DEADLINE).range(local).getKvs(0).getValue().toStringUtf8())
        .isEqualTo("before");
  }

  private static void assertNoLeader(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessage("UNAVAILABLE: etcdserver: no leader");
  }

  private void assertMembersAgreeAfter(ActiveFault isolation, String value) {
    isolation.close();
    rig.cluster().awaitHealthy(PATIENCE);
    Etcd client = rig.connect();
    assertThat(client.kv().get("key").orElseThrow().value().utf8()).isEqualTo(value);
    Revision revision =
        client.kv().with(call -> call.idempotent(true)).put("healed", "yes").header().revision();
    Function<String, Long> hash =
        url -> client.maintenance().hashKv(Endpoint.parse(url), revision).hash();
    await()
        .ignoreExceptions() // a lagging member does not have the revision yet
        .until(() -> rig.cluster().endpoints().stream().map(hash).distinct().count() == 1);
  }
}
