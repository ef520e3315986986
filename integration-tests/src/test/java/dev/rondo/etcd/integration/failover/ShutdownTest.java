package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static dev.rondo.etcd.testing.fault.Fault.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.integration.kv.KvCall;
import dev.rondo.etcd.integration.kv.KvCall.KvCallResult;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.ActiveFault;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Stops members that a client uses, and changes the endpoint list. */
@FullRun.Scenarios
@Timeout(120)
@WithFaultRig
class ShutdownTest {
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /** Enough calls to reach each of two members three times. */
  private static final int CALLS = 6;

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  private EtcdCluster cluster;

  @BeforeEach
  void start() {
    cluster = rig.start();
  }

  private Etcd connect(EtcdMember... members) {
    Etcd client = rig.connect(members);
    client.kv().put("key", "before");
    return client;
  }

  private static KvClient within(Duration deadline, Etcd client) {
    return client.kv().with(call -> call.timeout(deadline));
  }

  private static void assertAllSucceed(KvCall call, KvClient kv) {
    assertThat(call.tried(CALLS, kv)).as("%s", call).map(KvCallResult::failure).containsOnlyNulls();
  }

  private static void awaitCutOff(Etcd client, EtcdMember member) {
    await()
        .until(
            () ->
                client.connection().endpoints().stream()
                    .filter(status -> status.endpoint().toString().equals(member.endpoint()))
                    .noneMatch(status -> status.state() == State.CONNECTED));
  }

  @Test
  void writesSucceedWithinASecondOnceAMemberIsShutDown() {
    EtcdMember member = rig.follower();
    Etcd client = connect(member, cluster.leader());

    rig.begin(STOPPED, member);
    awaitCutOff(client, member);

    for (KvCall write : List.of(KvCall.PUT, KvCall.DELETE, KvCall.TXN)) {
      assertAllSucceed(write, within(Duration.ofSeconds(1), client));
    }
  }

  @Test
  void readsSucceedRightAfterTheLeaderIsShutDown() {
    EtcdMember leader = cluster.leader();
    Etcd client = connect(leader, rig.follower());

    rig.begin(STOPPED, leader);

    assertAllSucceed(KvCall.LOCAL_GET, within(Duration.ofSeconds(2), client));
    assertAllSucceed(KvCall.GET, within(DEADLINE, client));
  }

  /**
   * Returns whether the only endpoint is the leader, and whether it is the first member to stop.
   */
  static List<Arguments> orders() {
    List<Arguments> all =
        List.of(
            Arguments.of(true, true),
            Arguments.of(false, false),
            Arguments.of(true, false),
            Arguments.of(false, true));
    return all.subList(0, Lengths.of(2, all.size()));
  }

  @ParameterizedTest(name = "leader: {0}, first: {1}")
  @MethodSource("orders")
  @Measured
  void pendingReadsSucceedOnceTheOnlyEndpointIsBack(boolean isLeader, boolean isFirst) {
    EtcdMember pinned = isLeader ? cluster.leader() : rig.follower();
    EtcdMember other = rig.others(pinned)[0];
    Etcd client = connect(pinned);
    KvClient kv = within(Duration.ofSeconds(20), client);

    if (!isFirst) {
      rig.begin(STOPPED, other);
    }
    ActiveFault outage = rig.begin(STOPPED, pinned);
    if (isFirst) {
      rig.begin(STOPPED, other);
    }
    CompletableFuture<?> read = kv.async().get("key");
    CompletableFuture<?> localRead = kv.async().get(KeyRange.key("key"), get -> get.serializable());
    awaitCutOff(client, pinned);
    long start = System.nanoTime();
    outage.close();

    assertThat(CompletableFuture.allOf(read, localRead)).succeedsWithin(PATIENCE);
    rig.figure(" only endpoint restarted: reads in flight are answered", Duration.ofSeconds(7))
        .check(Duration.ofNanos(System.nanoTime() - start));
  }

  @Test
  void readsGoToTheNewEndpointWhenTheOldOneDiesAfterTheChange() {
    EtcdMember old = rig.follower();
    Etcd client = connect(old);

    client.connection().replaceEndpoints(FaultRig.endpoints(cluster.leader()));
    rig.begin(KILLED, old);

    assertAllSucceed(KvCall.GET, within(DEADLINE, client));
  }

  @Test
  void readsGoToTheNewEndpointWhenTheOldOneIsDeadAlready() {
    EtcdMember old = rig.follower();
    EtcdMember leader = cluster.leader();
    Etcd client = connect(old);
    KvClient kv = within(DEADLINE, client);

    rig.begin(KILLED, old);
    CompletableFuture<?> waiting = kv.async().get("key");
    awaitCutOff(client, old);
    client.connection().replaceEndpoints(FaultRig.endpoints(leader));

    assertThat(waiting).succeedsWithin(DEADLINE);
    assertAllSucceed(KvCall.GET, kv);
  }

  @Test
  void putsSucceedRightAfterEachChangeOfEndpoints() {
    EtcdMember a = cluster.member(0);
    EtcdMember b = cluster.member(1);
    List<MemberId> ids = List.of(MemberId.of(a.id()), MemberId.of(b.id()));
    Etcd client = connect(a);
    KvClient kv = within(DEADLINE, client);

    for (int i = 1; i <= 20; i++) {
      client.connection().replaceEndpoints(FaultRig.endpoints(i % 2 == 0 ? a : b));
      assertThat(KvCall.PUT.of(kv, "key").memberId()).isEqualTo(ids.get(i % 2));
    }
  }

  @Test
  void anUnlistedEndpointRequiresASeparateConnection() {
    EtcdMember listed = cluster.member(0);
    EtcdMember other = cluster.member(1);
    Etcd client = connect(listed);

    assertThatThrownBy(() -> client.maintenance().status(Endpoint.parse(other.endpoint())))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "endpoint must be one of [" + listed.endpoint() + "], but was " + other.endpoint());
    assertThat(KvCall.LOCAL_GET.of(connect(other).kv(), "key").memberId())
        .isEqualTo(MemberId.of(other.id()));
    assertThat(KvCall.LOCAL_GET.of(client.kv(), "key").memberId())
        .isEqualTo(MemberId.of(listed.id()));
  }

  @Test
  void aPutFailsWithNoLeaderAndIsNotAppliedWithoutAQuorum() {
    EtcdMember alone = cluster.member(0);
    Etcd client = connect(alone);
    client.kv().delete("refused");

    ActiveFault outage = rig.begin(KILLED, rig.others(alone));
    FaultRig.awaitNoLeaderAt(alone);
    KvCall.KvCallResult put = KvCall.PUT.tried(within(Duration.ofSeconds(1), client), "refused");
    outage.close();
    cluster.awaitHealthy(PATIENCE);

    assertThat(put).matches(kvCallResult -> kvCallResult.wasRefused(Code.NO_LEADER));
    assertThat(client.kv().get("refused")).isEmpty();
  }
}
