package dev.rondo.etcd.integration.jetcd;

import static dev.rondo.etcd.testing.MissingPrerequisite.assumeVersion;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.integration.jetcd.program.Recorder;
import dev.rondo.etcd.jetcd.RondoJetcd;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.SystemProperty;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.Smoke;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Util;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what jetcd's API does over Rondo only. */
@Timeout(120)
@Smoke
class JetcdClientTest {
  private static final ByteSequence KEY = bytes("key");

  private static EtcdCluster cluster;

  @RegisterExtension final CapturedLog log = new CapturedLog();

  @BeforeAll
  static void start() {
    cluster = EtcdBackend.any().cluster().proxied().start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void heal() {
    cluster.member(0).proxy().heal();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static ClientBuilder builder() {
    return Client.builder().endpoints(cluster.endpoints().get(0));
  }

  private static Recorder<WatchResponse> watch(Client client, ByteSequence key) {
    Recorder<WatchResponse> seen = new Recorder<>();
    client.getWatchClient().watch(key, seen::onNext, seen::onError, seen::onCompleted);
    return seen;
  }

  @Test
  void aJetcdClientWrappingARondoClientSeesItsKeysAndDoesNotCloseIt() {
    try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      Client client = RondoJetcd.over(etcd, bytes("old/"));
      Recorder<WatchResponse> seen = watch(client, KEY);
      client.getKVClient().get(KEY).join(); // unlike the calls of etcd, it waits for the watch
      etcd.kv().put("old/key", "value");
      assertThat(seen.next().getEvents().get(0).getKeyValue().getKey()).isEqualTo(KEY);

      client.close();

      assertThat(seen.end()).isEqualTo("onCompleted");
      assertThatThrownBy(client.getKVClient().get(KEY)::get)
          .hasCauseInstanceOf(RejectedExecutionException.class);
      assertThat(etcd.kv().get("old/key")).isPresent();
    }
  }

  @Test
  void aPutRightAfterWatchIsSeen() {
    try (Client client = builder().build()) {
      for (int round = 0; round < 50; round++) {
        ByteSequence key = bytes("round/" + round);
        Recorder<WatchResponse> seen = watch(client, key);

        client.getKVClient().put(key, key).join();

        assertThat(seen.next().getEvents()).hasSize(1);
      }
    }
  }

  @Test
  void watchesThatBeginInAnOutageAreCreatedAfterIt() {
    cluster.member(0).proxy().refuse();
    try (Client client = builder().waitForReady(false).build()) {
      Recorder<WatchResponse> seen = new Recorder<>();
      for (int count = 0; count < 100; count++) { // too many to wait for each
        client
            .getWatchClient()
            .watch(
                KEY,
                WatchOption.builder().withCreateNotify(true).build(),
                seen::onNext,
                seen::onError);
      }

      heal();

      assertThat(Stream.generate(seen::next).limit(100)).allMatch(WatchResponse::isCreatedNotify);
      assertThat(seen.hasEnd()).isFalse();
    }
  }

  @Test
  void aSlowListenerReceivesItsWholeBacklogDespiteACompaction() {
    int txns = 120; // of 100 keys each, which is more than a watch of Rondo buffers by default
    Semaphore arrived = new Semaphore(0);
    CompletableFuture<Void> isFree = new CompletableFuture<>();
    Recorder<WatchResponse> seen = new Recorder<>();
    try (Client client = builder().build()) {
      WatchOption all = WatchOption.builder().isPrefix(true).build();
      Watch watches = client.getWatchClient();
      watches.watch(
          bytes("slow/"),
          all,
          response -> {
            isFree.join();
            seen.onNext(response);
          },
          seen::onError);
      watches.watch(bytes("slow/"), all, response -> arrived.release(response.getEvents().size()));
      Op[] puts =
          IntStream.range(0, 100)
              .mapToObj(i -> Op.put(bytes("slow/" + i), KEY, PutOption.DEFAULT))
              .toArray(Op[]::new);
      for (int count = 1;
          count <= txns + 1;
          count++) { // the last one follows all others on the stream
        client.getKVClient().txn().Then(puts).commit().join();
        arrived.acquireUninterruptibly(100);
      }
      long last = client.getKVClient().get(KEY).join().getHeader().getRevision();
      client.getKVClient().compact(last).join();

      isFree.complete(null);

      int events = 0;
      while (events < (txns + 1) * 100) {
        events += seen.next().getEvents().size();
      }
      assertThat(seen.hasEnd()).isFalse();
    } finally {
      isFree.complete(null);
    }
  }

  @Test
  void requestProgressDeliversAProgressNotification() {
    assumeVersion(EtcdBackend.any().version().isAtLeast(3, 5), "3.5 or newer");
    try (Client client = builder().build()) {
      BlockingQueue<WatchResponse> seen = new LinkedBlockingQueue<>();
      client.getWatchClient().watch(bytes("quiet"), seen::add);
      long revision = client.getKVClient().put(KEY, KEY).join().getHeader().getRevision();

      // A server does not respond while it has changes to send.
      await()
          .untilAsserted(
              () -> {
                client.getWatchClient().requestProgress();
                assertThat(seen)
                    .anyMatch(
                        told ->
                            told.isProgressNotify() && told.getHeader().getRevision() == revision);
              });
    }
  }

  @Test
  void aLostWriteResponseGivesAnUnknownOutcomeUnlessAutoRetryIsSet() {
    AtomicBoolean isLost = new AtomicBoolean(true);
    ByteSequence key = bytes("lost");
    try (Client client =
        builder()
            .interceptor(
                new LostResponses(method -> method.equals("Put") && isLost.getAndSet(false)))
            .build()) {
      KV kv = client.getKVClient();
      assertThatThrownBy(kv.put(key, key)::get)
          .cause()
          .hasMessageMatching("UNAVAILABLE: .*may have been applied")
          .hasCauseInstanceOf(OutcomeUnknownException.class);
      isLost.set(true);

      kv.put(key, key, PutOption.builder().withAutoRetry().build()).join();

      assertThat(kv.get(key).join().getKvs().get(0).getVersion()).isEqualTo(3);
    }
  }

  @Test
  void aRevokeWhoseResponseIsLostSucceeds() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    var losing =
        new LostResponses(method -> method.equals("LeaseRevoke") && isFirst.getAndSet(false));
    try (Client client = builder().interceptor(losing).build()) {
      long lease = client.getLeaseClient().grant(600).join().getID();

      client.getLeaseClient().revoke(lease).join();

      assertThatThrownBy(client.getLeaseClient().revoke(lease)::join)
          .hasMessageContaining("NOT_FOUND");
    }
  }

  @Test
  void theBatchingSystemPropertyBatchesConcurrentCalls() {
    RequestCounter batches =
        RequestCounter.ofMessages(
            message ->
                message instanceof io.etcd.jetcd.api.TxnRequest txn && txn.getSuccessCount() > 1);
    List<ByteSequence> keys = IntStream.range(0, 500).mapToObj(i -> bytes("key" + i)).toList();
    try (var isOn = SystemProperty.set("rondo.jetcd.batching", "true");
        Client client = builder().namespace(bytes("batched/")).interceptor(batches).build()) {
      KV kv = client.getKVClient();
      Function<ByteSequence, Txn> swap =
          key ->
              kv.txn()
                  .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(1)))
                  .Then(Op.put(key, key, PutOption.DEFAULT));

      assertThat(inBatches(keys, key -> kv.put(key, KEY), batches))
          .allMatch(put -> put.getHeader().getMemberId() != 0);
      assertThat(inBatches(keys, key -> swap.apply(key).commit(), batches))
          .allMatch(txn -> txn.isSucceeded() && txn.getPutResponses().size() == 1);
      assertThat(inBatches(keys, kv::get, batches))
          .extracting(get -> get.getKvs().get(0).getValue())
          .isEqualTo(keys);
      assertThat(inBatches(keys, kv::delete, batches)).allMatch(delete -> delete.getDeleted() == 1);
    }
  }

  private static <T> List<T> inBatches(
      List<ByteSequence> keys,
      Function<ByteSequence, CompletableFuture<T>> call,
      RequestCounter batches) {
    batches.reset();
    List<CompletableFuture<T>> calls = keys.stream().map(call).toList();
    List<T> results = calls.stream().map(CompletableFuture::join).toList();
    assertThat(batches.count()).isPositive();
    return results;
  }

  @Test
  void theExactlyOnceSystemPropertyLetsWritesSurviveLostResponses() {
    AtomicInteger txns = new AtomicInteger();
    var losing =
        new LostResponses(method -> method.equals("Txn") && txns.incrementAndGet() % 2 == 1);
    try (var isOn = SystemProperty.set("rondo.jetcd.exactlyOnce", "true");
        var prefix = SystemProperty.set("rondo.jetcd.slotPrefix", "once/slots/");
        Client client = builder().namespace(bytes("once/")).interceptor(losing).build()) {
      KV kv = client.getKVClient();
      Txn creation =
          kv.txn()
              .If(new Cmp(KEY, Cmp.Op.EQUAL, CmpTarget.version(0)))
              .Then(Op.put(KEY, KEY, PutOption.DEFAULT));
      Op[] full =
          IntStream.range(0, 128)
              .mapToObj(i -> Op.put(bytes("full/" + i), KEY, PutOption.DEFAULT))
              .toArray(Op[]::new);

      assertThat(creation.commit().join().isSucceeded()).isTrue();
      PutResponse put = kv.put(KEY, KEY, PutOption.builder().withPrevKV().build()).join();
      assertThat(put.getPrevKv().getVersion()).isOne();
      assertThat(put.getHeader().getMemberId()).isNotZero();
      assertThat(kv.delete(KEY).join().getDeleted()).isOne();
      assertThat(
              kv.get(bytes("slots/"), GetOption.builder().isPrefix(true).build()).join().getCount())
          .isOne();
      txns.set(1); // so the next response arrives
      assertThat(kv.txn().Then(full).commit().join().getPutResponses()).hasSize(128);
    }
  }

  @Test
  void callbacksRunOnTheExecutorAndMayWaitForCallsThere() throws Exception {
    ExecutorService executor =
        Executors.newSingleThreadExecutor(Util.createThreadFactory("own-", true));
    cluster.member(0).proxy().refuse(); // until the callback is there
    try (Client client = builder().executorService(executor).build()) {
      KV kv = client.getKVClient();
      CompletableFuture<String> thread =
          kv.put(KEY, KEY)
              .thenApply(
                  put -> kv.get(KEY).join().getCount() + " on " + Thread.currentThread().getName());

      heal();

      assertThat(thread.get()).isEqualTo("1 on own-1");
    } finally {
      executor.shutdown();
    }
  }

  @Test
  void aCallContinuesAfterFutureGetTimesOutOrIsInterrupted() throws Exception {
    cluster.member(0).proxy().refuse();
    try (Client client = builder().build()) {
      CompletableFuture<PutResponse> put = client.getKVClient().put(KEY, KEY);
      assertThatThrownBy(() -> put.get(1, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      Thread.currentThread().interrupt();
      assertThatThrownBy(put::get).isInstanceOf(InterruptedException.class);

      heal();

      assertThat(put.thenApply(PutResponse::hasPrevKv).get()).isFalse();
    }
  }

  /** jetcd gives a failed login a code of its own, which {@code JetcdBehaviourTest} checks. */
  @ParameterizedTest
  @EnumSource(value = EtcdError.class, names = "AUTH_FAILED", mode = EnumSource.Mode.EXCLUDE)
  void errorsHaveTheCodeAndTheTextOfTheServer(EtcdError error) {
    Code code = Code.of(error.status().getCode().value(), error.text());

    Status told =
        Status.fromThrowable(
            FailureStyle.forListener(JetcdCalls.refusal(code, "get", error.text() + ". Advice")));

    assertThat(told.getCode()).isEqualTo(error.status().getCode());
    assertThat(told.getDescription()).isEqualTo(error.text());
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void theRootCauseReportsTheMissingPermission(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend);
        Etcd etcd = guarded.alice();
        Client client = RondoJetcd.over(etcd)) {
      Txn txn =
          client
              .getKVClient()
              .txn()
              .Then(Op.put(bytes("a/key"), KEY, PutOption.DEFAULT), Op.get(KEY, GetOption.DEFAULT));

      assertThatThrownBy(client.getKVClient().put(KEY, KEY)::get)
          .rootCause()
          .hasMessageContaining("grant-permission ROLE write key");
      assertThatThrownBy(txn.commit()::get)
          .rootCause()
          .hasMessageContaining("grant-permission ROLE read key");
    }
  }
}
