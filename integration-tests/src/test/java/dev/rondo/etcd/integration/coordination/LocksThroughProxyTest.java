package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.integration.jetcd.program.Recorder;
import dev.rondo.etcd.jetcd.RondoJetcd;
import dev.rondo.etcd.testing.EventLoss;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests coordination through etcd's gRPC proxy. The proxy merges watches that have the same range,
 * even with a watch that has ended as compacted and will never get another event.
 */
@Timeout(300)
@ParameterizedClass(name = "{0}")
@MethodSource("members")
class LocksThroughProxyTest {
  private static final int ACQUISITIONS = 2000;

  @Parameter SingleMember member;

  /** The client also reads the queue, so only the events show that its watches work. */
  private final EventLoss events = new EventLoss(() -> false);

  private final RequestCounter creations =
      RequestCounter.ofMessages(
          sent -> sent instanceof WatchRequest watch && watch.hasCreateRequest());
  private GrpcProxy proxy;
  private ManagedChannel bareClient;
  private Etcd etcd;
  private String name;

  /** Returns a member of each etcd that runs as a process, because only these have a proxy. */
  static Stream<SingleMember> members() {
    return EtcdBackend.processes().stream().map(SingleMember::start);
  }

  @BeforeEach
  void connect() {
    name = member.newPrefix() + "job";
    proxy = GrpcProxy.start(member.cluster());
    String target = URI.create(proxy.endpoint()).getAuthority();
    bareClient = Grpc.newChannelBuilder(target, InsecureChannelCredentials.create()).build();
    etcd = connectThroughProxy();
  }

  private Etcd connectThroughProxy() {
    return Etcd.builder()
        .endpoints(proxy.endpoint())
        .grpc(GrpcTuning.builder().interceptor(events).interceptor(creations).build())
        .build();
  }

  @AfterEach
  void close() {
    etcd.close();
    bareClient.shutdownNow();
    proxy.close();
  }

  /**
   * Leaves a watch that has ended as compacted in the proxy, as a client does that never cancels.
   */
  private void leaveEndedWatchOn(KeyRange range) {
    Revision first = member.kv().put("filler", "").header().revision();
    member.kv().put("filler", "");
    member.kv().compact(member.kv().put("filler", "").header().revision());
    Recorder<WatchResponse> responses = new Recorder<>();
    WatchGrpc.newStub(bareClient)
        .watch(responses)
        .onNext(
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFrom(range.start().toByteArray()))
                        .setRangeEnd(ByteString.copyFrom(range.end().toByteArray()))
                        .setStartRevision(first.value()))
                .build());
    while (responses.next().getCompactRevision() == 0) {
      // the first response confirms the creation
    }
  }

  private KeyRange queue() {
    return KeyRange.prefix(name + "/");
  }

  private void awaitQueueOf(int length) {
    await().until(() -> member.kv().get(queue()).count() == length);
  }

  private Lock lock(Etcd client, int permits) {
    return permits == 1
        ? client.coordination().lock(name)
        : client.coordination().semaphore(name, permits);
  }

  /** One waiter watches the holder's key, and eight waiters share a watch of the prefix. */
  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void waitersForALockGetTheirEvents(int waiters) {
    assertWaitersGetTheirEvents(1, waiters);
  }

  @Test
  void waitersForASemaphoreGetTheirEvents() {
    lock(member.client(), 2).acquire(PATIENCE);

    assertWaitersGetTheirEvents(2, 3);
  }

  private void assertWaitersGetTheirEvents(int permits, int waiters) {
    HeldLock held = lock(member.client(), permits).acquire(PATIENCE);
    leaveEndedWatchOn(queue());
    member.kv().get(queue()).kvs().forEach(holder -> leaveEndedWatchOn(KeyRange.key(holder.key())));
    List<CompletableFuture<Void>> turns =
        Stream.generate(
                () -> lock(etcd, permits).acquireAsync(PATIENCE).thenCompose(HeldLock::closeAsync))
            .limit(waiters)
            .toList();
    awaitQueueOf(permits + waiters);
    awaitWatchOfQueue();

    held.close();

    turns.forEach(CompletableFuture::join);
    assertThat(events.delivered()).isPositive();
  }

  @Test
  void observersGroupsAndDirectoriesGetTheirEvents() {
    leaveEndedWatchOn(queue());
    leaveEndedWatchOn(KeyRange.prefix(name + "-group/"));
    leaveEndedWatchOn(KeyRange.prefix(name + "-services/"));
    leaveEndedWatchOn(KeyRange.prefix(name + "-services/orders/"));
    List<Optional<KeyValue>> leaders = new CopyOnWriteArrayList<>();
    try (var observer = etcd.coordination().election(name).observe(leaders::add);
        var group = etcd.coordination().group(name + "-group");
        var directory =
            etcd.coordination().registry(name + "-services", Codec.utf8()).directory("orders")) {
      var leader = member.client().coordination().election(name).campaign("leader", PATIENCE);
      await().until(() -> leaders.size() == 2);
      assertThat(events.delivered()).isPositive();
      leader.close();

      member
          .kv()
          .put(
              name + "-group/worker",
              "",
              put -> put.lease(member.leases().grant(PATIENCE.multipliedBy(10)).id()));
      await().until(() -> group.members().size() == 1);
      member.kv().put(name + "-services/orders/one", "address");
      await().until(() -> directory.instances("orders").size() == 1);
    }
  }

  @Test
  void aBoundKeyIsRestoredAfterADeletion() {
    leaveEndedWatchOn(KeyRange.key(name));
    try (var lease = etcd.leases().selfHealing(PATIENCE)) {
      lease.bind(name, "value");
      for (int i = 0; i < 3; i++) {
        member.kv().delete(name);

        await().until(() -> member.kv().get(name).isPresent());
      }
    }
  }

  @Test
  void waitersAndObserversOfTheBridgeGetTheirEvents() throws Exception {
    HeldLock held = lock(member.client(), 1).acquire(PATIENCE);
    Bytes holder = member.kv().get(queue()).kvs().get(0).key();
    leaveEndedWatchOn(KeyRange.key(holder));
    leaveEndedWatchOn(queue());
    ByteSequence election = ByteSequence.from(name, UTF_8);
    try (Client bridge = RondoJetcd.over(etcd)) {
      var elected = bridge.getElectionClient().campaign(election, 0, ByteSequence.EMPTY);
      awaitQueueOf(2);
      awaitWatchOfQueue();
      held.close();
      var leader = elected.get(PATIENCE.toMillis(), MILLISECONDS).getLeader();
      assertThat(events.delivered()).isOne();

      var leaders = Recorder.observing(bridge.getElectionClient(), election);
      leaders.next();
      bridge.getElectionClient().proclaim(leader, election).join();
      assertThat(leaders.next().getKv().getValue()).isEqualTo(election);
      assertThat(events.delivered()).isEqualTo(2);
    }
  }

  /** Without this wait, a waiter could find the release in its first read, and need no event. */
  private void awaitWatchOfQueue() {
    await().until(() -> creations.count() > 0);
  }

  /** Compactions end the clients' own watches, which start at the revision of an earlier read. */
  @Measured
  @FullRun.Scenarios
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theQueueKeepsMovingWithACompactionEvery100Milliseconds(int permits) throws Exception {
    ScheduledExecutorService threads = Executors.newScheduledThreadPool(19);
    List<Long> times = new CopyOnWriteArrayList<>(List.of(System.nanoTime()));
    AtomicInteger holders = new AtomicInteger();
    AtomicInteger compactions = new AtomicInteger();
    try (Etcd second = connectThroughProxy();
        Etcd third = connectThroughProxy()) {
      Future<?> compacting =
          threads.scheduleAtFixedRate(
              () -> {
                member.kv().compact(member.kv().put("filler", "").header().revision());
                compactions.incrementAndGet();
              },
              0,
              100,
              MILLISECONDS);
      List<Callable<Void>> contenders = new ArrayList<>();
      for (Etcd client : List.of(etcd, second, third)) {
        // The third client has too few contenders for a mirror.
        for (int i = client.equals(third) ? 3 : 6; i > 0; i--) {
          contenders.add(() -> contend(lock(client, permits), permits, holders, times));
        }
      }
      for (Future<Void> contender : threads.invokeAll(contenders)) {
        contender.get();
      }
      assertThat(compacting).isNotDone();
    } finally {
      threads.shutdownNow();
    }

    List<Long> sorted = times.stream().sorted().toList();
    Duration longest =
        Duration.ofNanos(
            IntStream.range(1, sorted.size())
                .mapToLong(i -> sorted.get(i) - sorted.get(i - 1))
                .max()
                .orElseThrow());
    System.out.printf(
        "[figure] %d permits: %d acquisitions, %d compactions, longest pause %d ms%n",
        permits, times.size() - 1, compactions.get(), longest.toMillis());
    Timed.check(() -> assertThat(longest).isLessThanOrEqualTo(Duration.ofSeconds(2)));
  }

  private static Void contend(Lock lock, int permits, AtomicInteger holders, List<Long> times) {
    while (times.size() <= ACQUISITIONS) {
      try (HeldLock held = lock.acquire(PATIENCE)) {
        assertThat(holders.incrementAndGet()).isLessThanOrEqualTo(permits);
        times.add(System.nanoTime());
        holders.decrementAndGet();
      }
    }
    return null;
  }
}
