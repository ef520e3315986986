package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.integration.kv.KvCall.KvCallResult.longest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Rotated;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.kv.KvCall;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a connected member that becomes unresponsive: its connection stays open, but no data
 * passes. The client first knows only this member, then another one as well.
 */
@FullRun.Scenarios
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SharedCluster#bridged")
class BlackHoleTest {
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /** Enough calls to reach each of two members twice. */
  private static final int CALLS = 4;

  private final EtcdBackend backend;
  private final EtcdMember a;
  private final EtcdMember b;
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private Etcd client;
  private KvClient kv;

  BlackHoleTest(SharedCluster shared) {
    this.backend = shared.backend();
    this.a = shared.cluster().member(0);
    this.b = shared.cluster().member(1);
  }

  @BeforeEach
  void connect() {
    client =
        Etcd.builder()
            .endpoints(a.endpoint())
            .policy(PickPolicy.ROUND_ROBIN)
            .listener(events::add)
            .build();
    kv = client.kv().with(call -> call.timeout(DEADLINE));
    kv.put("key", "before");
    client.connection().replaceEndpoints(List.of(a.endpoint(), b.endpoint()));
    awaitConnected();
  }

  @AfterEach
  void heal() {
    client.close();
    a.proxy().heal();
    b.proxy().heal();
  }

  private void awaitConnected() {
    await().until(() -> AllConnected.of(client.connection()));
  }

  @Test
  void callsGoOnThroughTheOneMemberAndThenThroughTheOther() {
    KvClient again = kv.with(call -> call.idempotent(true));
    a.proxy().blackhole();
    assertServedBy(b, again);

    a.proxy().heal();
    awaitConnected();
    b.proxy().blackhole();
    assertServedBy(a, again);
  }

  private static void assertServedBy(EtcdMember member, KvClient kv) {
    MemberId expected = MemberId.of(member.id());
    for (int i = 0; i < CALLS; i++) {
      assertThat(KvCall.GET.of(kv, "key").memberId()).isEqualTo(expected);
      assertThat(KvCall.PUT.of(kv, "key").memberId()).isEqualTo(expected);
    }
  }

  /** The setting that the guide names for networks that lose packets. */
  @Test
  void withALongerProbeTimeoutWritesOutlastAStallOfASecond() {
    try (Etcd patient =
        Etcd.builder()
            .endpoints(a.endpoint(), b.endpoint())
            .policy(PickPolicy.ROUND_ROBIN)
            .liveness(Duration.ofMillis(100), Duration.ofSeconds(3))
            .build()) {
      await().until(() -> AllConnected.of(patient.connection()));

      a.proxy().blackhole();
      List<CompletableFuture<PutResult>> writes =
          Stream.generate(() -> patient.kv().async().put("key", "stalled")).limit(CALLS).toList();
      Sleep.of(Duration.ofSeconds(1));
      MemberId reader = KvCall.GET.of(patient.kv(), "key").memberId();
      a.proxy().heal();

      assertThat(reader).isEqualTo(MemberId.of(b.id()));
      assertThat(writes)
          .extracting(write -> write.join().header().memberId())
          .contains(MemberId.of(a.id()));
    }
  }

  @Test
  @Measured
  void aPutInABlackHoleEndsAsUnknownAndTheNextSucceeds() {
    assertOneWriteIsUnknown(KvCall.PUT);
  }

  @Test
  @Measured
  void aDeleteInABlackHoleEndsAsUnknownAndTheNextSucceeds() {
    assertOneWriteIsUnknown(KvCall.DELETE);
  }

  @Test
  @Measured
  void aTransactionInABlackHoleEndsAsUnknownAndTheNextSucceeds() {
    assertOneWriteIsUnknown(KvCall.TXN);
  }

  @Test
  @Measured
  void aReadInABlackHoleIsAnsweredByTheOtherMember() {
    assertEveryReadSucceeds(KvCall.GET);
  }

  @Test
  @Measured
  void aLocalReadInABlackHoleIsAnsweredByTheOtherMember() {
    assertEveryReadSucceeds(KvCall.LOCAL_GET);
  }

  private void assertOneWriteIsUnknown(KvCall write) {
    List<KvCall.KvCallResult> control = tried(write);
    a.proxy().blackhole();

    List<KvCall.KvCallResult> calls = tried(write);

    assertThat(control).noneMatch(KvCall.KvCallResult::hasFailed);
    assertThat(calls)
        .filteredOn(KvCall.KvCallResult::hasFailed)
        .singleElement()
        .satisfies(
            call -> {
              assertThat(call.failure())
                  .isInstanceOf(OutcomeUnknownException.class)
                  .hasMessageContaining("unresponsive");
              assertThat(call.failure().code()).isEqualTo(Code.UNAVAILABLE);
              assertThat(call.failure().endpoint()).contains(a.endpoint());
              assertThat(call.failure().attempts()).isEqualTo(1);
            });
    assertThat(calls.indexOf(calls.stream().filter(KvCall.KvCallResult::hasFailed).findAny().get()))
        .as("the first or the second call goes to the unresponsive member")
        .isLessThan(2);
    check(write, calls);
  }

  private void assertEveryReadSucceeds(KvCall read) {
    List<KvCall.KvCallResult> control = tried(read);
    a.proxy().blackhole();

    List<KvCall.KvCallResult> calls = tried(read);

    assertThat(control).noneMatch(KvCall.KvCallResult::hasFailed);
    assertThat(calls).extracting(KvCall.KvCallResult::failure).containsOnlyNulls();
    assertThat(calls)
        .extracting(call -> call.header().memberId())
        .containsOnly(MemberId.of(b.id()));
    Rotated rotated = new Rotated("get", Endpoint.parse(a.endpoint()), Code.UNAVAILABLE);
    await().untilAsserted(() -> assertThat(events).containsOnlyOnce(rotated));
    check(read, calls);
  }

  private List<KvCall.KvCallResult> tried(KvCall call) {
    return Stream.generate(() -> call.tried(kv, "key")).limit(CALLS).toList();
  }

  private void check(KvCall call, List<KvCall.KvCallResult> calls) {
    // 100 ms until the probe, 500 ms for the probe, and a margin
    new Figure(backend + ", black hole: longest " + call, Duration.ofMillis(850))
        .check(longest(calls));
  }
}
