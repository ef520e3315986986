package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.integration.kv.KvCall.KvCallResult.servers;
import static dev.rondo.etcd.integration.rig.ClusterTrait.PROXIED;
import static dev.rondo.etcd.testing.fault.Fault.CUT_OFF;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Rotated;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.kv.KvCall;
import dev.rondo.etcd.integration.kv.KvCall.KvCallResult;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.ActiveFault;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests single calls at a member whose connection stays open while no data passes. The client first
 * knows only this member, then another one as well.
 */
@WithFaultRig
@FullRun.Scenarios
@Measured
@Timeout(120)
class CutOffMemberTest {
  /** Enough calls to reach each of two members twice. */
  private static final int CALLS = 4;

  /** 100 ms until the probe, 500 ms for the probe, and a margin. */
  private static final Duration DETECTION = ofMillis(850);

  /** How much longer a write that was already sent waits, for TCP's retransmissions. */
  private static final Duration RETRANSMISSIONS = ofSeconds(1);

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  private EtcdMember a;
  private EtcdMember b;
  private Etcd client;
  private KvClient kv;

  @BeforeEach
  void connect() {
    a = rig.start(PROXIED).member(0);
    b = rig.cluster().member(1);
    client = rig.connect(PickPolicy.ROUND_ROBIN, a);
    kv = client.kv().with(call -> call.timeout(ofSeconds(5)));
    kv.put("key", "before");
    FaultRig.reconnect(client, a, b);
  }

  @Test
  void idempotentCallsFailOverWhicheverOfTwoMembersIsPartitioned() {
    KvClient again = kv.with(call -> call.idempotent(true));
    for (List<EtcdMember> pair : List.of(List.of(a, b), List.of(b, a))) {
      FaultRig.awaitConnected(client);
      try (var unused = rig.begin(CUT_OFF, pair.get(0))) {
        for (int i = 0; i < CALLS; i++) {
          var calls = List.of(KvCall.GET.tried(again, "key"), KvCall.PUT.tried(again, "key"));
          assertThat(servers(calls)).containsOnly(pair.get(1).id());
        }
      }
    }
  }

  /** The setting that the guide names for networks that lose packets. */
  @Test
  void withALongerProbeTimeoutWritesSurviveATwoSecondStall() {
    KvClient patient =
        rig.connect(
                builder ->
                    builder.policy(PickPolicy.ROUND_ROBIN).liveness(ofMillis(100), ofSeconds(3)),
                a,
                b)
            .kv();

    ActiveFault stall = rig.begin(CUT_OFF, a);
    var writes = Stream.generate(() -> patient.async().put("key", "stalled")).limit(CALLS).toList();
    Sleep.of(ofSeconds(2));
    List<KvCallResult> read = KvCall.GET.tried(1, patient);
    stall.close();

    assertThat(servers(read)).containsOnly(b.id());
    assertThat(writes).map(write -> write.join().header().memberId().value()).contains(a.id());
  }

  @ParameterizedTest
  @EnumSource(names = {"PUT", "DELETE", "TXN"})
  void oneWriteHasAnUnknownOutcomeAndLaterWritesSucceed(KvCall write) {
    List<KvCallResult> calls = triedWhileCutOff(write, DETECTION.plus(RETRANSMISSIONS));

    assertThat(calls.subList(2, CALLS)).noneMatch(KvCallResult::hasFailed);
    assertThat(calls)
        .filteredOn(KvCallResult::hasFailed)
        .map(KvCallResult::failure)
        .singleElement()
        .satisfies(
            failure -> {
              assertThat(failure)
                  .isInstanceOf(OutcomeUnknownException.class)
                  .hasMessageContaining("unresponsive");
              assertThat(failure.code()).isEqualTo(Code.UNAVAILABLE);
              assertThat(failure.endpoint()).contains(a.endpoint());
              assertThat(failure.attempts()).isEqualTo(1);
            });
  }

  @ParameterizedTest
  @EnumSource(names = {"GET", "LOCAL_GET"})
  void eachReadIsAnsweredByTheOtherMember(KvCall read) {
    List<KvCallResult> calls = triedWhileCutOff(read, DETECTION);

    assertThat(servers(calls)).containsOnly(b.id());
    var rotated = new Rotated("get", Endpoint.parse(a.endpoint()), Code.UNAVAILABLE);
    await().untilAsserted(() -> assertThat(rig.events()).containsOnlyOnce(rotated));
  }

  @Test
  void anIdleClientCreatesAWatchAfterAllItsConnectionsWereSilentlyDropped() {
    KvClient quiet = rig.connect().kv();

    rig.cluster().members().forEach(member -> member.proxy().forget());

    rig.figure("quiet client: a watch over forgotten connections", ofMillis(3_500))
        .check(() -> quiet.watchIterator(KeyRange.prefix("quiet/")));
  }

  private List<KvCallResult> triedWhileCutOff(KvCall call, Duration goal) {
    assertThat(call.tried(CALLS, kv)).noneMatch(KvCallResult::hasFailed);
    rig.begin(CUT_OFF, a);
    List<KvCallResult> calls = call.tried(CALLS, kv);
    rig.figure("black hole: longest " + call, goal).check(KvCallResult.longest(calls));
    return calls;
  }
}
