package dev.rondo.etcd.integration.options;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.PutRequest;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests puts with a time to live. */
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class ExpiringKeyTest {
  private static final Duration TTL = Duration.ofMinutes(10);

  private final SingleMember member;
  private final String key;
  private final Set<String> losesNextResponse = ConcurrentHashMap.newKeySet();
  private final Set<String> failsNext = ConcurrentHashMap.newKeySet();
  private final RequestCounter requests =
      RequestCounter.ofMessages(
          message ->
              message instanceof PutRequest
                  || message instanceof LeaseGrantRequest
                  || message instanceof LeaseRevokeRequest
                  || message instanceof LeaseTimeToLiveRequest);
  @AutoClose private final Etcd etcd;
  private final KvClient kv;

  ExpiringKeyTest(SingleMember member) {
    this.member = member;
    this.key = member.newPrefix() + "code";
    this.etcd =
        Etcd.builder()
            .endpoints(member.cluster().endpoints())
            .calls(call -> call.timeout(PATIENCE))
            .grpc(
                GrpcTuning.builder()
                    .interceptor(new LostResponses(losesNextResponse::remove))
                    .interceptor(new LostResponses(failsNext::remove, Status.DATA_LOSS))
                    .interceptor(requests)
                    .build())
            .build();
    this.kv = etcd.kv();
  }

  @Test
  void theKeyIsDeletedAfterItsTtl() {
    kv.put(key, "4711", put -> put.ttl(Duration.ofSeconds(3)));

    await().until(() -> kv.get(key).isEmpty());
  }

  @Test
  void aPutSendsOneLeaseGrantAndOnePutRequest() {
    kv.put(key, "old");
    requests.reset();

    PutResult result = kv.put(key, "new", put -> put.ttl(TTL.minusMillis(999)).prevKv());

    assertThat(result.previous().orElseThrow().value().utf8()).isEqualTo("old");
    assertThat(result.header().revision()).isEqualTo(stored(key).modRevision());
    assertThat(ttlOf(key)).isEqualTo(TTL);
    assertThat(leasesAfterClose()).containsExactly(stored(key).lease());
    assertThat(requests.messages())
        .<Class<?>>map(Object::getClass)
        .containsExactly(LeaseGrantRequest.class, PutRequest.class);
  }

  @Test
  void worksAsynchronouslyInANamespaceWithGuardsAndBatching() {
    kv.namespace(key + "/")
        .guardedBy(Compare.missing("stop"))
        .with(call -> call.batching(true))
        .async()
        .put("a", "1", this::expiring)
        .join();

    assertThat(ttlOf(key + "/a")).isEqualTo(TTL);
  }

  @Test
  void aGrantWhoseResponseIsLostLeavesOneLease() {
    losesNextResponse.add("LeaseGrant");

    kv.put(key, "1", this::expiring);

    assertThat(losesNextResponse).isEmpty();
    assertThat(leasesAfterClose()).containsExactly(stored(key).lease());
  }

  @Test
  void ifTheGrantFailsNothingIsWrittenAndNoLeaseStays() {
    failsNext.add("LeaseGrant");

    EtcdException failure = failureOf(() -> kv.put(key, "1", this::expiring));

    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure).hasMessageStartingWith("put: cannot grant a lease for the ttl option: ");
    assertThat(kv.get(key)).isEmpty();
    assertThat(leasesAfterClose()).isEmpty();
  }

  @Test
  void aRefusedPutLeavesNoLease() {
    EtcdException missing =
        failureOf(() -> kv.put(key, Bytes.EMPTY, put -> put.ttl(TTL).ignoreValue()));
    EtcdException guarded =
        failureOf(() -> kv.guardedBy(Compare.exists(key)).put(key, "1", this::expiring));

    assertThat(missing.code()).isEqualTo(Code.KEY_NOT_FOUND);
    assertThat(guarded.code()).isEqualTo(Code.GUARD_FAILED);
    assertThat(leasesAfterClose()).isEmpty();
  }

  @Test
  void afterAnUnknownOutcomeTheKeyKeepsItsLease() {
    losesNextResponse.add("Put");

    EtcdException failure = failureOf(() -> kv.put(key, "1", this::expiring));

    assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
    assertThat(leasesAfterClose()).containsExactly(stored(key).lease());
  }

  @Test
  void anExactlyOncePutWhoseResponseIsLostIsAppliedOnce() {
    KvClient once = kv.with(call -> call.exactlyOnce(true));
    once.put(key + "/first", "opens a slot");
    losesNextResponse.add("Txn");

    once.put(key, "1", this::expiring);

    assertThat(losesNextResponse).isEmpty();
    assertThat(stored(key).version()).isOne();
    assertThat(ttlOf(key)).isEqualTo(TTL);
  }

  @Test
  void aFailedConditionLeavesNoLease() {
    Txn ifAbsent = Txn.when(Compare.missing(key)).then(Op.put(key, "1", this::expiring));

    assertThat(kv.txn(ifAbsent).succeeded()).isTrue();
    assertThat(kv.txn(ifAbsent).succeeded()).isFalse();

    assertThat(leasesAfterClose()).containsExactly(stored(key).lease());
  }

  @Test
  void theKeyKeepsItsLeaseIfTheConditionFailsOnlyOnRetry() {
    Txn ifAbsent = Txn.when(Compare.missing(key)).then(Op.put(key, "1", this::expiring));
    losesNextResponse.add("Txn");

    boolean succeeded = kv.with(call -> call.idempotent(true)).txn(ifAbsent).succeeded();

    assertThat(succeeded).isFalse();
    assertThat(leasesAfterClose()).containsExactly(stored(key).lease());
  }

  @Test
  void putsWithTheSameTtlInATransactionShareALease() {
    Duration longer = TTL.multipliedBy(2);
    Txn nested =
        Txn.when(Compare.exists(key))
            .then(Op.put(key + "/never", "", put -> put.ttl(TTL.multipliedBy(3))))
            .orElse(Op.put(key + "/c", "", put -> put.ttl(longer)));

    kv.txn(
        Txn.of(
            Op.put(key + "/a", "", this::expiring),
            Op.put(key + "/b", "", this::expiring),
            Op.txn(nested)));

    assertThat(stored(key + "/b").lease()).isEqualTo(stored(key + "/a").lease());
    assertThat(ttlOf(key + "/c")).isEqualTo(longer);
    assertThat(leasesAfterClose())
        .containsExactly(stored(key + "/a").lease(), stored(key + "/c").lease());
    assertThat(requests.messages()).filteredOn(LeaseTimeToLiveRequest.class::isInstance).hasSize(1);
  }

  @Test
  void manyPutsOfOneKeyLeaveFewLeases() {
    repeat(500, () -> kv.async().put(key, "1", this::expiring));

    assertThat(leasesAfterClose()).hasSizeLessThanOrEqualTo(50).contains(stored(key).lease());
  }

  @Test
  void manyTransactionsOnTheSameKeysLeaveFewLeases() {
    Txn both = Txn.of(Op.put(key, "", this::expiring), Op.put(key + "/other", "", this::expiring));

    repeat(100, () -> kv.async().txn(both));

    assertThat(leasesAfterClose()).hasSizeLessThanOrEqualTo(50).contains(stored(key).lease());
  }

  @Test
  void aReplacedLeaseIsNotRevokedIfAnotherKeyIsSoonAttachedToIt() {
    kv.put(key, "1", this::expiring);
    LeaseId former = stored(key).lease();
    repeat(10, () -> kv.async().put(key, "2", this::expiring));

    member.kv().put(key + "/other", "1", put -> put.lease(former));
    repeat(50, () -> kv.async().put(key, "3", this::expiring));

    assertThat(leasesAfterClose()).contains(former);
  }

  @Test
  void aReplacedLeaseIsNotRevokedIfADelayedAttemptMayStillUseIt() {
    losesNextResponse.add("Put");
    kv.with(call -> call.idempotent(true)).put(key, "1", this::expiring);
    LeaseId former = stored(key).lease();

    repeat(50, () -> kv.async().put(key, "2", this::expiring));

    assertThat(leasesAfterClose()).contains(former);
  }

  /** Makes ten calls at a time. */
  private static void repeat(int times, Supplier<CompletableFuture<?>> call) {
    for (int made = 0; made < times; made += 10) {
      Stream.generate(call).limit(10).toList().forEach(CompletableFuture::join);
    }
  }

  @Test
  void revokingOneKeysLeaseDoesNotAffectOtherKeys() {
    kv.put(key, "1", this::expiring);
    kv.put(key + "/other", "1", this::expiring);

    member.leases().revoke(stored(key).lease());

    assertThat(ttlOf(key + "/other")).isEqualTo(TTL);
  }

  @Test
  void compareAndSetKeepsTheExpiry() {
    kv.put(key, "1", this::expiring);
    LeaseId lease = stored(key).lease();

    kv.compareAndSet(key, "1", "2");

    assertThat(stored(key).lease()).isEqualTo(lease);
  }

  @Test
  void rejectsInvalidTtlOptionsBeforeSendingAnyRequest() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> kv.putAll(Map.of(key, "1"), this::expiring))
        .withMessageStartingWith("putAll does not accept ttl");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> kv.put(key, "1", put -> put.ttl(TTL).lease(LeaseId.of(7))))
        .withMessageStartingWith("ttl cannot be combined with lease or ignoreLease");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Op.put(key, "1", put -> put.ignoreLease().ttl(TTL)))
        .withMessageStartingWith("ttl cannot be combined with lease or ignoreLease");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> kv.put(key, "1", put -> put.ttl(Duration.ofMillis(999))))
        .withMessage("ttl must be at least 1 s, but was 999 ms");

    assertThat(requests.count()).isZero();
  }

  private void expiring(PutOptions put) {
    put.ttl(TTL);
  }

  private static EtcdException failureOf(ThrowingCallable call) {
    return catchThrowableOfType(EtcdException.class, call);
  }

  private KeyValue stored(String name) {
    return member.kv().get(name).orElseThrow();
  }

  private Duration ttlOf(String name) {
    return member.leases().timeToLive(stored(name).lease()).orElseThrow().granted();
  }

  /** Returns the leases that this test's client has asked for, and that exist after its work. */
  private List<LeaseId> leasesAfterClose() {
    assertThat(etcd.close(PATIENCE)).isTrue();
    List<LeaseId> asked =
        requests.messages().stream()
            .filter(LeaseGrantRequest.class::isInstance)
            .map(grant -> LeaseId.of(((LeaseGrantRequest) grant).getID()))
            .distinct()
            .toList();
    assertThat(asked).isNotEmpty();
    return asked.stream().filter(member.leases().list()::contains).toList();
  }
}
