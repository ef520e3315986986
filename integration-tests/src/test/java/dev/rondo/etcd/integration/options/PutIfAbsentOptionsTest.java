package dev.rondo.etcd.integration.options;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.HeldResponses;
import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.ConditionalPutResult;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests {@code putIfAbsent} with a TTL or a lease. Each test has a namespace of its own. */
@Timeout(60)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class PutIfAbsentOptionsTest {
  private static final Duration TTL = Duration.ofMinutes(10);
  private static final Consumer<PutOptions> EXPIRING = put -> put.ttl(TTL);
  private static final CompletableFuture<?> NOT_HELD = CompletableFuture.completedFuture(true);

  private final SingleMember member;
  private final Set<String> losesNextResponse = ConcurrentHashMap.newKeySet();
  private final Set<String> failsNext = ConcurrentHashMap.newKeySet();
  private final Map<String, CompletableFuture<?>> held = new ConcurrentHashMap<>();
  private final RequestCounter grants =
      RequestCounter.ofMessages(LeaseGrantRequest.class::isInstance);
  @AutoClose private final Etcd etcd;
  private final KvClient kv;

  PutIfAbsentOptionsTest(SingleMember member) {
    this.member = member;
    this.etcd =
        Etcd.builder()
            .endpoints(member.cluster().endpoints())
            .calls(call -> call.timeout(PATIENCE))
            .grpc(
                GrpcTuning.builder()
                    .interceptor(new LostResponses(losesNextResponse::remove))
                    .interceptor(new LostResponses(failsNext::remove, Status.DATA_LOSS))
                    .interceptor(new HeldResponses(method -> held.getOrDefault(method, NOT_HELD)))
                    .interceptor(grants)
                    .build())
            .build();
    this.kv = etcd.kv().namespace(member.newPrefix());
  }

  @Test
  void createsAKeyThatCanBeCreatedAgainAfterItsTtl() {
    assertThat(kv.putIfAbsent("id", "1", put -> put.ttl(Duration.ofSeconds(2))).succeeded())
        .isTrue();

    await().until(() -> kv.get("id").isEmpty());

    assertThat(kv.putIfAbsent("id", "2", EXPIRING).succeeded()).isTrue();
    assertThat(remainingLeases()).containsExactly(stored().lease());
  }

  @Test
  void aCallThatLosesChangesNothingAndLeavesNoLease() {
    kv.putIfAbsent("id", "first", EXPIRING);
    KeyValue first = stored();

    ConditionalPutResult second = kv.putIfAbsent(Bytes.utf8("id"), Bytes.utf8("second"), EXPIRING);
    etcd.close(Duration.ZERO);

    assertThat(second.succeeded()).isFalse();
    assertThat(second.existing()).contains(first);
    assertThat(grants.count()).isEqualTo(2);
    await().untilAsserted(() -> assertThat(remainingLeases()).containsExactly(first.lease()));
  }

  @Test
  void exactlyOneOfManyConcurrentCallsWins() {
    KvClient batching = kv.with(call -> call.batching(true).exactlyOnce(true));

    List<CompletableFuture<ConditionalPutResult>> calls =
        IntStream.range(0, 20)
            .mapToObj(i -> batching.async().putIfAbsent("id", "from " + i, EXPIRING))
            .toList();

    assertThat(calls)
        .map(CompletableFuture::join)
        .filteredOn(ConditionalPutResult::succeeded)
        .hasSize(1);
    LeaseId winner = stored().lease();
    await().untilAsserted(() -> assertThat(remainingLeases()).containsExactly(winner));
  }

  @Test
  void anIdempotentRetryKeepsTheLeaseOfItsFirstAttempt() {
    losesNextResponse.add("Txn");

    ConditionalPutResult result =
        kv.with(call -> call.idempotent(true)).putIfAbsent("id", "1", EXPIRING);

    assertThat(losesNextResponse).isEmpty();
    assertThat(result.succeeded()).isFalse();
    assertThat(remainingLeases()).containsExactly(stored().lease());
  }

  @Test
  void returnsItsResultIfTheRevocationFails() {
    kv.put("id", "first");
    failsNext.add("LeaseRevoke");

    assertThat(kv.putIfAbsent("id", "second", EXPIRING).succeeded()).isFalse();

    await().until(failsNext::isEmpty);
  }

  @Test
  void returnsItsResultWhileTheRevocationHangs() {
    kv.put("id", "first");
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    held.put("LeaseTimeToLive", released);

    assertThat(kv.putIfAbsent("id", "second", EXPIRING).succeeded()).isFalse();

    released.complete(true);
    await().untilAsserted(() -> assertThat(remainingLeases()).isEmpty());
  }

  @Test
  void attachesTheKeyToAGivenLeaseAndNeverRevokesThatLease() {
    LeaseId winner = member.leases().grant(TTL).id();
    LeaseId loser = member.leases().grant(TTL).id();

    kv.putIfAbsent("id", "1", put -> put.lease(winner));
    kv.putIfAbsent("id", "2", put -> put.lease(loser));

    assertThat(stored().lease()).isEqualTo(winner);
    assertThat(member.leases().list()).contains(winner, loser);
  }

  @Test
  void rejectsOptionsThatNeedAnExistingKeyByName() {
    Map<String, Consumer<PutOptions>> options =
        Map.of(
            "prevKv", PutOptions::prevKv,
            "ignoreValue", PutOptions::ignoreValue,
            "ignoreLease", PutOptions::ignoreLease);

    options.forEach(
        (name, option) ->
            assertThatIllegalArgumentException()
                .isThrownBy(() -> kv.async().putIfAbsent("id", "", EXPIRING.andThen(option)).join())
                .withMessageStartingWith("putIfAbsent does not accept " + name));

    assertThat(grants.count()).isZero();
    assertThat(kv.get("id")).isEmpty();
  }

  private KeyValue stored() {
    return kv.get("id").orElseThrow();
  }

  /** Returns the leases that this test has granted for its TTL and that still exist. */
  private List<LeaseId> remainingLeases() {
    return grants.messages().stream()
        .map(LeaseGrantRequest.class::cast)
        .filter(grant -> grant.getTTL() == TTL.toSeconds())
        .map(grant -> LeaseId.of(grant.getID()))
        .filter(member.leases().list()::contains)
        .distinct()
        .toList();
  }
}
