package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Retried;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.kv.KvCall;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/** Tests clients with a learner among their endpoints, or as the only endpoint. */
@WithFaultRig
@Timeout(120)
class LearnerTest {
  private static final int CALLS_PER_MEMBER = 20;

  @Parameter @AutoClose FaultRig rig;

  @Test
  void aLearnerAsTheOnlyEndpointServesSerializableReadsAndRejectsOtherCalls() {
    rig.start(rig.members().members(1));
    EtcdMember learner = rig.addLearner(rig.connect());
    Etcd alone = rig.connect(learner);
    KvClient kv = alone.kv().with(call -> call.timeout(Duration.ofMillis(500)));

    assertThat(KvCall.LOCAL_GET.of(kv, "key").memberId()).isEqualTo(MemberId.of(learner.id()));
    assertThat(Stream.of(KvCall.GET, KvCall.PUT, KvCall.DELETE, KvCall.TXN))
        .allSatisfy(
            call ->
                assertThat(call.tried(kv, "key"))
                    .matches(
                        kvCallResult -> kvCallResult.wasRefused(Code.NOT_SUPPORTED_FOR_LEARNER)));
  }

  @Test
  @Measured
  void aLearnerGetsNoUnsupportedCallsUntilItIsPromoted() {
    rig.start();
    EtcdMember learner = rig.addLearner(rig.connect());
    rig.reset(); // closes the first client
    // With less patience, a moment without CPU time would retry reads, too.
    Etcd client =
        rig.connect(builder -> builder.policy(PickPolicy.ROUND_ROBIN).liveness(PATIENCE, PATIENCE));
    MemberId id = MemberId.of(learner.id());

    assertThat(client.connection().endpoints())
        .filteredOn(EndpointStatus::isLearner)
        .extracting(status -> status.member().orElseThrow())
        .containsExactly(id);

    for (KvCall call :
        List.of(KvCall.GET, KvCall.PUT, KvCall.DELETE, KvCall.TXN, KvCall.LOCAL_TXN)) {
      assertThat(served(call, client)).hasSize(3).doesNotContainKey(id);
    }
    assertThat(served(KvCall.LOCAL_GET, client)).hasSize(4).containsKey(id);
    for (int i = 0; i < 8; i++) {
      client.cluster().listLocally(); // a learner would refuse it, which causes a retry
    }
    assertThat(rig.events()).noneMatch(Retried.class::isInstance);

    promote(client, id);
    long promoted = System.nanoTime();
    await()
        .until(() -> client.connection().endpoints().stream().noneMatch(EndpointStatus::isLearner));
    rig.figure(" learner promoted: known as a voter", Duration.ofMillis(1_100))
        .check(Duration.ofNanos(System.nanoTime() - promoted));
    for (KvCall call : List.of(KvCall.GET, KvCall.PUT)) {
      assertThat(served(call, client)).hasSize(4);
      assertThat(served(call, client).get(id))
          .isBetween(CALLS_PER_MEMBER * 8L / 10, CALLS_PER_MEMBER * 12L / 10);
    }
    assertThat(rig.events()).noneMatch(Retried.class::isInstance);
  }

  private static void promote(Etcd client, MemberId learner) {
    await()
        .ignoreExceptionsMatching(
            e -> e instanceof EtcdException failure && failure.code() == Code.LEARNER_NOT_READY)
        .until(() -> client.cluster().promote(learner), list -> true);
  }

  /** Returns the number of calls that each member served. None may fail. */
  private static Map<MemberId, Long> served(KvCall call, Etcd client) {
    return Stream.generate(() -> call.of(client.kv(), "key").memberId())
        .limit(4 * CALLS_PER_MEMBER)
        .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
  }
}
