package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.coordination.LockHolder;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.TxnRequest;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.election.LeaderResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests locks and elections whose names are also the prefix of an application's records. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class ForeignKeysTest {
  private static final int RECORDS = 500;
  private static final String VALUE = "x".repeat(4000);

  @Parameter SingleMember member;
  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final ReceivedBytes received = new ReceivedBytes();
  private final RequestCounter rangeConditions =
      RequestCounter.ofMessages(
          sent ->
              sent instanceof TxnRequest txn
                  && txn.getCompareList().stream().anyMatch(each -> !each.getRangeEnd().isEmpty()));
  private Etcd etcd;
  private CoordinationClient coordination;
  private String name;

  @BeforeEach
  void putRecords() {
    name = member.newPrefix() + "orders";
    Map<String, String> records = new HashMap<>();
    for (int i = 0; i < RECORDS; i++) {
      records.put(name + "/" + i, VALUE);
    }
    member.kv().putAll(records);
    GrpcTuning counting =
        GrpcTuning.builder().interceptor(received).interceptor(rangeConditions).build();
    etcd = Etcd.builder().endpoints(member.cluster().endpoints()).grpc(counting).build();
    coordination = etcd.coordination();
  }

  @AfterEach
  void close() {
    etcd.close();
  }

  @Test
  void aLockReadsFewValuesAndWarnsOnce() {
    Lock lock = coordination.lock(name);

    for (int i = 0; i < 3; i++) {
      lock.tryAcquire().orElseThrow().close();
    }

    assertFewValuesWereRead();
    assertThat(rangeConditions.count()).as("conditions that load the whole range").isZero();
    assertThat(log.text().lines().filter(line -> line.contains("shares its prefix")))
        .singleElement()
        .asString()
        .contains("WARN", name + "/", "locks/");
  }

  @Test
  void readersAndAWriterExcludeEachOther() {
    HeldLock reader = coordination.readLock(name).acquire(PATIENCE);
    HeldLock otherReader = coordination.readLock(name).acquire(PATIENCE);
    assertThat(coordination.lock(name).tryAcquire()).isEmpty();
    assertThat(coordination.lock(name).holders()).hasSize(2);
    CompletableFuture<HeldLock> writer = coordination.lock(name).acquireAsync(PATIENCE);
    awaitContenders(3);

    otherReader.close();
    assertThat(coordination.readLock(name).tryAcquire()).isEmpty();
    assertThat(writer).isNotDone();
    reader.close();

    writer.join().close();
    assertFewValuesWereRead();
  }

  @Test
  void aSemaphoreCountsAndChecksItsPermits() {
    Lock semaphore = coordination.semaphore(name, 2);
    HeldLock first = semaphore.acquire(PATIENCE);
    HeldLock second = semaphore.acquire(PATIENCE);
    CompletableFuture<HeldLock> third = semaphore.acquireAsync(PATIENCE);
    awaitContenders(3);

    assertThat(semaphore.holders())
        .map(LockHolder::token)
        .containsExactly(first.token(), second.token());
    assertThatThrownBy(() -> coordination.semaphore(name, 5).tryAcquire())
        .hasMessageContaining("the number of permits is 5 here, but 2");
    second.close();

    third.join().close();
    first.close();
    assertFewValuesWereRead();
  }

  @Test
  void anElectionReportsTheValuesOfItsLeadersOnly() {
    Election election = coordination.election(name);
    Leadership first = election.campaign("first", PATIENCE);
    CompletableFuture<Leadership> second = election.campaignAsync("second", PATIENCE);
    awaitContenders(2);
    List<String> seen = new CopyOnWriteArrayList<>();
    election.observe(leader -> seen.add(leader.map(kv -> kv.value().utf8()).orElse("nobody")));
    assertThat(election.leader().orElseThrow().value().utf8()).isEqualTo("first");

    member.kv().put(name + "/1", "changed");
    first.close();
    second.join().close();

    await().until(() -> seen.contains("nobody"));
    assertThat(seen).containsExactly("first", "second", "nobody");
    assertFewValuesWereRead();
  }

  /** Go's client and {@code etcdctl} name a lock key after its lease, here like a record. */
  @Test
  void aLockWaitsForAGoStyleKeyOnALaterPageButNotForLeasedRecords() {
    Map<String, String> more = new HashMap<>();
    for (int i = 0; i < 5000; i++) {
      more.put(name + "/1-" + i, "");
    }
    member.kv().putAll(more);
    LeaseId lease = member.leases().grant(Duration.ofMinutes(5)).id();
    member.kv().put(name + "/0", "leased", put -> put.lease(lease));
    member.kv().put(name + "/f", "leased", put -> put.lease(lease));
    String goKey = name + "/" + Long.toString(lease.value(), 16);
    member.kv().put(goKey, "", put -> put.lease(lease));
    Lock lock = coordination.lock(name);

    assertThat(lock.tryAcquire()).isEmpty();
    assertThat(lock.holders()).map(holder -> holder.key().utf8()).containsExactly(goKey);
    member.kv().delete(goKey);

    lock.tryAcquire().orElseThrow().close();
  }

  @Test
  void aLockAboveValuesThatExceedTheResponseLimitIsAcquired() {
    for (int i = 0; i < 3; i++) {
      member.kv().put(name + "/0" + i, "x".repeat(600_000));
    }

    try (Etcd small = clientWithResponseLimit(1 << 20)) {
      small.coordination().lock(name).acquire(PATIENCE).close();
    }

    awaitContenders(3); // only the three records remain
  }

  @Test
  void aFewLargeValuesAreReadOnlyOnce() {
    String other = member.newPrefix() + "reports";
    member.kv().put(other + "/0", "");
    for (int i = 1; i <= 4; i++) {
      member.kv().put(other + "/" + i, "x".repeat(100_000));
    }

    for (int i = 0; i < 5; i++) {
      coordination.lock(other).acquire(PATIENCE).close();
    }

    assertThat(received.count.get()).isLessThan(500_000);
  }

  @Test
  void pagesShrinkToFitASmallResponseLimit() {
    coordination.election(name).campaign("me", PATIENCE);

    try (Etcd small = clientWithResponseLimit(8 << 10)) {
      assertThat(small.coordination().election(name).leader()).isPresent();
    }
  }

  @Test
  void aLeadersValueThatExceedsTheResponseLimitFailsTheRead() {
    coordination.election(name).campaign("x".repeat(100_000), PATIENCE);

    try (Etcd small = clientWithResponseLimit(64 << 10)) {
      assertThatThrownBy(small.coordination().election(name)::leader)
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.RESPONSE_TOO_LARGE));
    }
  }

  @Test
  void waitersGetTheLockIfEtcdAllowsFewOperationsInATransaction() {
    try (var strict = CompanionCluster.builder().timings(Timings.FAST).maxTxnOps(4).start();
        Etcd client = Etcd.builder().endpoints(strict.endpoints()).build()) {
      for (int i = 0; i < 20; i++) {
        client.kv().put("orders/" + i, "");
      }
      Lock lock = client.coordination().lock("orders");
      HeldLock first = lock.acquire(PATIENCE);
      List<CompletableFuture<Void>> waiters = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        waiters.add(lock.acquireAsync(PATIENCE).thenCompose(HeldLock::closeAsync));
      }
      await().until(() -> client.kv().get(KeyRange.prefix("orders/")).count() == 20 + 1 + 8);

      first.close();

      waiters.forEach(waiter -> assertThat(waiter).succeedsWithin(PATIENCE));
    }
  }

  private Etcd clientWithResponseLimit(int bytes) {
    return Etcd.builder().endpoints(member.cluster().endpoints()).maxResponseBytes(bytes).build();
  }

  @Test
  void theJetcdBridgeWaitsLikeJetcdAndWarnsOnce() {
    try (Client client =
        Client.builder().endpoints(member.cluster().endpoints().toArray(String[]::new)).build()) {
      long lease = client.getLeaseClient().grant(300).join().getID();
      ByteSequence queue = ByteSequence.from(name, UTF_8);
      CompletableFuture<String> leader = new CompletableFuture<>();
      client.getElectionClient().observe(queue, new FirstLeader(leader));

      var locked = client.getLockClient().lock(queue, lease);

      await().until(() -> log.text().contains("a key that is not a lock key"));
      assertThat(leader.join()).isEqualTo(VALUE);
      assertThat(locked).isNotDone();
      var records =
          member.kv().get(KeyRange.prefix(name + "/")).kvs().stream()
              .filter(kv -> kv.lease().isNone());
      member.kv().deleteAll(records.map(kv -> kv.key().utf8()).toList());
      locked.join();
      assertThat(log.text()).containsOnlyOnce("a key that is not a lock key");
    }
  }

  private void awaitContenders(int count) {
    KeyRange keys = KeyRange.prefix(name + "/");
    await().until(() -> member.kv().get(keys, get -> get.countOnly()).count() == RECORDS + count);
  }

  /** All of a test's calls together must receive much less than one read of all values. */
  private void assertFewValuesWereRead() {
    assertThat(received.count.get()).isLessThan((long) RECORDS * VALUE.length() / 3);
  }

  private record FirstLeader(CompletableFuture<String> value)
      implements io.etcd.jetcd.Election.Listener {
    @Override
    public void onNext(LeaderResponse leader) {
      value.complete(leader.getKv().getValue().toString(UTF_8));
    }

    @Override
    public void onError(Throwable failure) {
      value.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}
  }

  private static final class ReceivedBytes implements ClientInterceptor {
    final AtomicLong count = new AtomicLong();

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(R message) {
                  if (message instanceof MessageLite response) {
                    count.addAndGet(response.getSerializedSize());
                  }
                  super.onMessage(message);
                }
              },
              headers);
        }
      };
    }
  }
}
