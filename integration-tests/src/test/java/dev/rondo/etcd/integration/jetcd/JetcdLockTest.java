package dev.rondo.etcd.integration.jetcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.integration.jetcd.program.Recorder;
import dev.rondo.etcd.jetcd.RondoJetcd;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.testing.EventLoss;
import dev.rondo.etcd.testing.SystemProperty;
import dev.rondo.etcd.testing.etcd.Etcdctl;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.support.Util;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the locks and elections of jetcd's API under faults, and beside those of others. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SharedCluster#bridged")
@Timeout(120)
class JetcdLockTest {
  @Parameter SharedCluster shared;

  private final String name = UUID.randomUUID().toString();
  private final ByteSequence lock = ByteSequence.from(name, UTF_8);
  private Etcd etcd;
  private Client client;

  @BeforeEach
  void connect() {
    etcd = Etcd.builder().endpoints(shared.cluster().endpoints()).build();
    client = RondoJetcd.over(etcd);
  }

  @AfterEach
  void close() {
    client.close();
    etcd.close();
  }

  private ClientBuilder builder() {
    return Client.builder().endpoints(Util.toURIs(shared.cluster().endpoints()));
  }

  private long lease() {
    return client.getLeaseClient().grant(600).join().getID();
  }

  private long queueLength() {
    return etcd.kv().get(KeyRange.prefix(name)).count();
  }

  private void awaitQueueOf(long length) {
    await().until(() -> queueLength() == length);
  }

  private HeldLock holdByRondo() {
    return etcd.coordination().lock(name).acquire(Duration.ofSeconds(30));
  }

  private void cutAllConnections() {
    shared.cluster().members().forEach(member -> member.proxy().cut());
  }

  @Test
  void theLockHasOneHolderAtATimeWhileConnectionsBreak() throws Exception {
    AtomicInteger holders = new AtomicInteger();
    List<Callable<Void>> contenders =
        Stream.generate(this::lease)
            .limit(4)
            .<Callable<Void>>map(lease -> () -> contend(lease, holders))
            .toList();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (Future<Void> contender : threads.invokeAll(contenders)) {
        contender.get();
      }
    } finally {
      threads.shutdownNow();
    }

    awaitQueueOf(0);
  }

  private Void contend(long lease, AtomicInteger holders) throws Exception {
    for (int turn = 0; turn < 8; turn++) {
      ByteSequence key = client.getLockClient().lock(lock, lease).get().getKey();
      assertThat(holders.incrementAndGet()).isOne();
      assertThat(etcd.kv().get(key.toString())).isPresent();
      holders.decrementAndGet();
      CompletableFuture<?> unlocked = client.getLockClient().unlock(key);
      if (turn % 4 == 1) {
        cutAllConnections();
      }
      unlocked.get();
    }
    return null;
  }

  @Test
  void candidatesAndObserversSurviveBrokenConnections() throws Exception {
    Election elections = client.getElectionClient();
    Recorder<LeaderResponse> leaders = Recorder.observing(elections, lock);
    LeaderKey first = elections.campaign(lock, lease(), ByteSequence.EMPTY).get().getLeader();
    CompletableFuture<CampaignResponse> second =
        elections.campaign(lock, lease(), ByteSequence.EMPTY);
    awaitQueueOf(2);
    assertThat(leaders.next().getKv().getKey()).isEqualTo(first.getKey());

    cutAllConnections();
    elections.resign(first).get();

    assertThat(leaders.next().getKv().getKey()).isEqualTo(second.get().getLeader().getKey());
    assertThat(leaders.hasEnd()).isFalse();
  }

  @Test
  void candidatesAndObserversFindTheNextLeaderWithoutWatchEvents() throws Exception {
    EventLoss loss = new EventLoss(() -> true);
    Election direct = client.getElectionClient();
    LeaderKey first = direct.campaign(lock, lease(), ByteSequence.EMPTY).get().getLeader();
    try (Client lossy = builder().interceptor(loss).build()) {
      Election elections = lossy.getElectionClient();
      Recorder<LeaderResponse> leaders = Recorder.observing(elections, lock);
      assertThat(leaders.next().getKv().getKey()).isEqualTo(first.getKey());
      CompletableFuture<CampaignResponse> second = elections.campaign(lock, lease(), lock);
      awaitQueueOf(2);

      direct.resign(first).get();

      assertThat(leaders.next().getKv().getKey()).isEqualTo(second.get().getLeader().getKey());
      assertThat(loss.lost()).isPositive();
    }
  }

  @Test
  void aJetcdLockAndARondoLockExcludeEachOther() throws Exception {
    CompletableFuture<LockResponse> waiting;
    try (HeldLock held = holdByRondo()) {
      waiting = client.getLockClient().lock(lock, lease());
      awaitQueueOf(2);
      assertThat(waiting).isNotDone();
    }
    waiting.get();

    assertThat(etcd.coordination().lock(name).tryAcquire()).isEmpty();
  }

  @Test
  void aJetcdLockBlocksEtcdctlLock() throws Exception {
    Etcdctl etcdctl = shared.backend().etcdctl();
    List<String> command =
        List.of("--endpoints", shared.cluster().endpoints().get(0), "lock", name, "true");
    ByteSequence key = client.getLockClient().lock(lock, lease()).get().getKey();

    CompletableFuture<?> other = CompletableFuture.runAsync(() -> etcdctl.run(command));

    awaitQueueOf(2);
    assertThat(other).isNotDone();
    client.getLockClient().unlock(key).get();
    other.get();
  }

  @Test
  void aClientThatIsClosedLeavesTheQueue() {
    try (HeldLock held = holdByRondo()) {
      CompletableFuture<LockResponse> waiting;
      try (Client other = builder().build()) {
        waiting = other.getLockClient().lock(lock, lease());
        awaitQueueOf(2);
      }

      assertThatThrownBy(waiting::join).hasMessageContaining("closed");
      awaitQueueOf(1);
    }
  }

  @Test
  void aCandidateWhoseLeaseIsGoneDoesNotLead() {
    CompletableFuture<CampaignResponse> waiting;
    long lease = lease();
    try (HeldLock held = holdByRondo()) {
      waiting = client.getElectionClient().campaign(lock, lease, ByteSequence.EMPTY);
      awaitQueueOf(2);
      client.getLeaseClient().revoke(lease).join();
    }

    assertThatThrownBy(waiting::join).hasMessageContaining("session is expired");
  }

  @Test
  void overlappingCallsWithTheSameLeaseDoNotDeleteEachOthersLockKey() throws Exception {
    Lock locks = client.getLockClient();
    long lease = lease();
    for (int round = 0; round < 10; round++) {
      locks.lock(lock, lease).cancel(true);
      ByteSequence key = locks.lock(lock, lease).get().getKey();
      locks.lock(lock, lease).cancel(true);
      assertThat(queueLength()).isOne();

      CompletableFuture<?> unlocked = locks.unlock(key);
      locks.lock(lock, lease).get();
      unlocked.get();
      assertThat(queueLength()).isOne();
      locks.unlock(key).get();
    }
  }

  @Test
  void aPutThatIsAppliedAfterTheUnlockIsUndone() throws Exception {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    SentTransactions sent = new SentTransactions();
    try (Client other =
        builder()
            .interceptor(
                sent, new LostResponses(method -> method.equals("Txn") && isFirst.getAndSet(false)))
            .build()) {
      other.getLockClient().unlock(other.getLockClient().lock(lock, lease()).get().getKey()).get();

      assertThat(applyLate(sent.all.get(0))).isTrue();

      awaitQueueOf(0);
    }
  }

  @Test
  void theSearchForALatePutLeavesAnotherCandidateWithTheSameLease() throws Exception {
    long lease = lease();
    AtomicBoolean isLosing = new AtomicBoolean(true);
    SentTransactions sent = new SentTransactions();
    var losing = new LostResponses(method -> method.equals("Txn") && isLosing.getAndSet(false));
    try (Client other = builder().interceptor(sent, losing).build()) {
      leadAndResign(other, lock, lease);
      client.getElectionClient().campaign(lock, lease, ByteSequence.from("second", UTF_8)).get();

      // A search visits the keys in order, so the removal of a later key shows that it has passed.
      int laterPut = sent.all.size();
      isLosing.set(true);
      leadAndResign(other, ByteSequence.from("later-" + name, UTF_8), lease);
      assertThat(applyLate(sent.all.get(laterPut))).isTrue();
      await().until(() -> etcd.kv().get(KeyRange.prefix("later-" + name)).count() == 0);

      assertThat(queueLength()).isOne();
    }
  }

  private static void leadAndResign(Client candidate, ByteSequence election, long lease) {
    Election elections = candidate.getElectionClient();
    ByteSequence proposal = ByteSequence.from("first", UTF_8);
    elections.resign(elections.campaign(election, lease, proposal).join().getLeader()).join();
  }

  @Test
  void aCancelledLockWhoseResponseWasLostLeavesTheQueue() {
    AtomicBoolean isLosing = new AtomicBoolean(true);
    var losing = new LostResponses(method -> method.equals("Txn") && isLosing.get());
    try (Client other = builder().interceptor(losing).build()) {
      CompletableFuture<?> locking = other.getLockClient().lock(lock, lease());
      awaitQueueOf(1);

      assertThat(locking.cancel(true)).isTrue();
      isLosing.set(false);

      awaitQueueOf(0);
    }
  }

  @Test
  void anExactlyOnceLockIsAcquiredAlthoughItsResponseAndItsSlotWereLost() {
    AtomicInteger txns = new AtomicInteger(); // the slot's creation, the key's put, and its retry
    var losing =
        new LostResponses(
            method -> {
              int number = method.equals("Txn") ? txns.incrementAndGet() : 0;
              if (number == 3) {
                etcd.kv()
                    .compact(
                        etcd.kv().delete(KeyRange.prefix("_rondo/slots/")).header().revision());
              }
              return number == 2;
            });
    try (var property = SystemProperty.set("rondo.jetcd.exactlyOnce", "true");
        Client other = builder().interceptor(losing).build()) {
      other.getLockClient().lock(lock, lease()).join();

      assertThat(queueLength()).isOne();
    }
  }

  @Test
  void aLockThatFailsWithAnUnknownOutcomeLeavesTheQueue() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    var losing =
        new LostResponses(
            method -> method.equals("Txn") && isFirst.getAndSet(false), Status.UNKNOWN);
    try (Client other = builder().interceptor(losing).build()) {
      assertThatThrownBy(other.getLockClient().lock(lock, lease())::join)
          .hasMessageContaining("UNKNOWN: lost");

      awaitQueueOf(0);
    }
  }

  @Test
  void aClosedClientCanBeGarbageCollectedAfterALostResponse() {
    WeakReference<?> ofTheProgram = lockWithALostResponseAndClose();

    await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> {
              System.gc();
              return ofTheProgram.refersTo(null);
            });
  }

  /** Returns an object that the client refers to. A late put is reckoned with for ten minutes. */
  private WeakReference<?> lockWithALostResponseAndClose() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    var losing = new LostResponses(method -> method.equals("Txn") && isFirst.getAndSet(false));
    try (Client other = builder().interceptor(losing).build()) {
      other.getLockClient().lock(lock, lease()).join();
    }
    return new WeakReference<>(losing);
  }

  @Test
  void aClosedClientDoesNotDeleteTheNextHoldersLockKey() throws Exception {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    var losing = new LostResponses(method -> method.equals("Txn") && isFirst.getAndSet(false));
    long lease = lease();
    try (Etcd open =
        Etcd.builder()
            .endpoints(shared.cluster().endpoints())
            .grpc(GrpcTuning.builder().interceptor(losing).build())
            .build()) {
      try (Client first = RondoJetcd.over(open)) {
        first.getLockClient().unlock(first.getLockClient().lock(lock, lease).get().getKey()).get();
      }

      client.getLockClient().lock(lock, lease).get();

      await().during(Duration.ofMillis(500)).until(() -> queueLength() == 1);
    }
  }

  @Test
  void anUnlockThatIsAppliedAfterTheNextLockDoesNothing() throws Exception {
    SentTransactions sent = new SentTransactions();
    long lease = lease();
    try (Client other = builder().interceptor(sent).build()) {
      Lock locks = other.getLockClient();
      locks.unlock(locks.lock(lock, lease).get().getKey()).get();
      TxnRequest unlock = sent.all.get(sent.all.size() - 1);
      locks.lock(lock, lease).get();

      assertThat(applyLate(unlock)).isFalse();

      assertThat(queueLength()).isOne();
    }
  }

  /** Does what a member does when it continues after a freeze. Returns whether that succeeded. */
  private boolean applyLate(TxnRequest request) {
    return Calls.over(etcd.connection())
        .call(Messages.rpc(Rpcs.Kv.TXN, KVGrpc.getTxnMethod()), request, TxnResponse::getSucceeded)
        .join();
  }

  private static final class SentTransactions implements ClientInterceptor {
    private final List<TxnRequest> all = new CopyOnWriteArrayList<>();

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void sendMessage(Q request) {
          if (request instanceof TxnRequest txn) {
            all.add(txn);
          }
          super.sendMessage(request);
        }
      };
    }
  }
}
