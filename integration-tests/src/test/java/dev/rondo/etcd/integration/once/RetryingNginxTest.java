package dev.rondo.etcd.integration.once;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.SystemProperty;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.front.Nginx;
import dev.rondo.etcd.wire.PutRequest;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Tests default settings behind an nginx that repeats a write whose response it has lost. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class RetryingNginxTest {
  private static final KeyRange DATA = KeyRange.prefix("data/");
  private static final String KEY = "data/key";

  private final AtomicBoolean losesNextResponse = new AtomicBoolean();
  private EtcdCluster cluster;
  private Nginx nginx;
  private Etcd direct;

  @BeforeAll
  void start() {
    cluster = EtcdBackend.any().cluster().proxied().start();
    direct = Etcd.builder().endpoints(cluster.member(0).directEndpoint()).build();
    nginx = Nginx.startRetrying(cluster);
  }

  @AfterAll
  void stop() {
    if (nginx != null) {
      nginx.close();
    }
    direct.close();
    cluster.close();
  }

  @BeforeEach
  void deleteData() {
    direct.kv().delete(DATA);
  }

  private ConnectionBuilder<Etcd> client() {
    return Etcd.builder()
        .endpoints(nginx.endpoint())
        .calls(call -> call.timeout(PATIENCE))
        .grpc(GrpcTuning.builder().interceptor(new ResponseWithholder()).build());
  }

  private static Etcd connect(ConnectionBuilder<Etcd> builder) {
    Etcd etcd = builder.build();
    etcd.connection().awaitReady(PATIENCE);
    return etcd;
  }

  private ClientBuilder bridge() {
    return Client.builder().endpoints(nginx.endpoint()).interceptor(new ResponseWithholder());
  }

  /** Makes a write, and breaks nginx's connection to etcd once etcd has applied that write. */
  private <T> T repeatedByNginx(Supplier<T> write) {
    List<KeyValue> before = direct.kv().get(DATA).kvs();
    losesNextResponse.set(true);
    CompletableFuture<T> result = CompletableFuture.supplyAsync(write);
    try {
      await().until(() -> result.isDone() || !direct.kv().get(DATA).kvs().equals(before));
      cluster.member(0).proxy().cut();
    } finally {
      cluster.member(0).proxy().heal();
    }
    return result.join();
  }

  private KeyValue stored() {
    return direct.kv().get(KEY).orElseThrow();
  }

  private static Void addHundred(KvClient kv) {
    return kv.transact(
        tx -> {
          int balance = tx.get(KEY).map(found -> Integer.parseInt(found.value().utf8())).orElse(0);
          tx.put(KEY, String.valueOf(balance + 100));
          return null;
        });
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  @Test
  void transactTakesEffectOnce() {
    try (Etcd etcd = connect(client())) {
      repeatedByNginx(() -> addHundred(etcd.kv()));

      assertThat(stored().value().utf8()).isEqualTo("100");
    }
  }

  @Test
  void transactTakesEffectTwiceIfExactlyOnceIsTurnedOff() {
    try (Etcd etcd = connect(client().calls(call -> call.exactlyOnce(false)))) {
      repeatedByNginx(() -> addHundred(etcd.kv()));

      assertThat(stored().value().utf8()).isEqualTo("200");
    }
  }

  @Test
  void compareAndSetReportsItsSuccess() {
    direct.kv().put(KEY, "old");
    try (Etcd etcd = connect(client())) {
      assertThat(repeatedByNginx(() -> etcd.kv().compareAndSet(KEY, "old", "new")).succeeded())
          .isTrue();
    }
  }

  @Test
  void aCounterAddsOnceAlsoWithChangedSettings() {
    try (Etcd etcd = connect(client())) {
      var counter = etcd.coordination().with(call -> call.waitForReady(true)).counter(KEY);

      assertThat(repeatedByNginx(() -> counter.add(5))).isEqualTo(5);
    }
  }

  @Test
  void batchedWritesAreAppliedOnce() {
    Map<String, String> records =
        IntStream.range(0, 300).boxed().collect(Collectors.toMap(i -> "data/" + i, i -> ""));
    try (Etcd etcd = connect(client().batching())) {
      repeatedByNginx(() -> etcd.kv().putAll(records));

      assertThat(repeatedByNginx(() -> etcd.kv().putIfAbsent(KEY, "")).succeeded()).isTrue();
      assertThat(direct.kv().get(DATA).kvs()).hasSize(301).allMatch(kv -> kv.version() == 1);
    }
  }

  @Test
  void aWriteThatStartsBeforeTheClientIsConnectedIsAppliedOnce() {
    TcpProxy member = cluster.member(0).proxy();
    member.withhold(TcpProxy.Direction.TO_TARGET);
    try (Etcd etcd = client().build()) {
      var put = etcd.kv().async().put(KEY, "");
      member.heal();
      put.join();

      assertThat(stored().version()).isOne();
      assertThat(direct.kv().get(OneMember.SLOTS).kvs())
          .anyMatch(slot -> slot.modRevision().equals(stored().modRevision()));
    }
  }

  @Test
  void theBridgeAppliesWritesOnce() {
    try (Client client = bridge().build()) {
      var kv = client.getKVClient();
      kv.get(bytes(KEY)).join();

      repeatedByNginx(() -> kv.put(bytes(KEY), bytes("old")).join());
      var swapped =
          repeatedByNginx(
              () ->
                  kv.txn()
                      .If(new Cmp(bytes(KEY), Cmp.Op.EQUAL, CmpTarget.value(bytes("old"))))
                      .Then(Op.put(bytes(KEY), bytes("new"), PutOption.DEFAULT))
                      .commit()
                      .join());

      assertThat(swapped.isSucceeded()).isTrue();
      assertThat(stored().version()).isEqualTo(2);
    }
  }

  @Test
  void withoutAProxyTheFirstPutOfAClientIsOnePlainRequest() {
    var writes = RequestCounter.ofMessages(sent -> sent.toString().contains(KEY));
    GrpcTuning counting = GrpcTuning.builder().interceptor(writes).build();
    try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).grpc(counting).build()) {
      etcd.kv().put(KEY, "");

      assertThat(writes.messages()).singleElement().isInstanceOf(PutRequest.class);
    }
  }

  @Test
  @SuppressWarnings("try") // the property is only closed
  void aRoleWithoutPermissionForSlotsIsToldBothRemediesAndCanStillLock() {
    try (Guarded guarded = Guarded.start(EtcdBackend.any());
        Nginx front = Nginx.start(guarded.cluster);
        Etcd alice =
            Etcd.builder()
                .endpoints(front.endpoint())
                .user(Guarded.ALICE, Guarded.ALICE_PASSWORD)
                .build()) {
      ClientBuilder bridge =
          Client.builder()
              .endpoints(front.endpoint())
              .user(bytes(Guarded.ALICE))
              .password(bytes(Guarded.ALICE_PASSWORD));

      var refusal = catchThrowableOfType(EtcdException.class, () -> alice.kv().put("a/key", ""));

      assertThat(refusal.code()).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(refusal.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(refusal)
          .hasMessageContainingAll("exactlyOnce(false)", "ROLE readwrite --prefix _rondo/slots/");
      alice.kv().with(call -> call.exactlyOnce(false)).put("a/key", "");
      alice.kv().with(call -> call.idempotent(true)).put("a/key", "");
      alice.coordination().lock("a/lock").acquire(PATIENCE).close();
      try (var leadership = alice.coordination().election("a/election").campaign("me", PATIENCE)) {
        leadership.proclaim("still me");
      }
      try (Client client = bridge.build()) {
        assertThatThrownBy(() -> client.getKVClient().put(bytes("a/key"), bytes("")).join())
            .hasStackTraceContaining("-Drondo.jetcd.exactlyOnce=false");
        long lease = client.getLeaseClient().grant(60).join().getID();
        var lock = client.getLockClient();
        lock.unlock(lock.lock(bytes("a/lock"), lease).join().getKey()).join();
        var election = client.getElectionClient();
        var leader = election.campaign(bytes("a/election"), lease, bytes("me")).join().getLeader();
        election.proclaim(leader, bytes("still me")).join();
      }
      try (var off = SystemProperty.set("rondo.jetcd.exactlyOnce", "false");
          Client client = bridge.build()) {
        client.getKVClient().put(bytes("a/key"), bytes("")).join();
      }
      assertThat(alice.kv().get("a/key").orElseThrow().version()).isEqualTo(3);
    }
  }

  @Test
  void etcdDecidesHowLargeATransactionMayBe() {
    try (EtcdCluster large = EtcdBackend.any().cluster().flag("--max-txn-ops=200").start();
        Nginx front = Nginx.start(large);
        Etcd etcd = Etcd.builder().endpoints(front.endpoint()).build()) {
      IntFunction<Txn> puts =
          count ->
              Txn.of(
                  IntStream.range(0, count)
                      .mapToObj(i -> dev.rondo.etcd.kv.Op.put("key" + i, ""))
                      .toArray(dev.rondo.etcd.kv.Op[]::new));

      assertThat(etcd.kv().txn(puts.apply(199)).succeeded()).isTrue();
      assertThatThrownBy(() -> etcd.kv().txn(puts.apply(200)))
          .hasMessageContainingAll("exactlyOnce(false)", "too many operations");
    }
  }

  @Test
  void withoutAProxyTheFirstTransactionOfAClientHasRoomForAllOperations() {
    try (EtcdCluster direct = EtcdBackend.any().cluster().proxied().start()) {
      direct.member(0).proxy().delay(Duration.ofMillis(100)); // the body runs before the connect
      try (Etcd etcd = Etcd.builder().endpoints(direct.endpoints()).build()) {
        etcd.kv()
            .transact(
                txn -> {
                  IntStream.range(0, 128).forEach(i -> txn.put("key" + i, ""));
                  return true;
                });

        assertThat(etcd.kv().get("key127")).isPresent();
      }
    }
  }

  /** Keeps etcd's responses from nginx, starting with the next request that writes data. */
  private final class ResponseWithholder implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void sendMessage(Q message) {
          String text = message.toString();
          boolean isPut = "Put".equals(method.getBareMethodName()) || text.contains("request_put");
          if (isPut && text.contains("data/") && losesNextResponse.getAndSet(false)) {
            cluster.member(0).proxy().withhold(TcpProxy.Direction.TO_CLIENT);
          }
          super.sendMessage(message);
        }
      };
    }
  }
}
