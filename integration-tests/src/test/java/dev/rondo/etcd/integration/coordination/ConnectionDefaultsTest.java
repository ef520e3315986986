package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Counter;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.TcpProxy;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the recipes with the call settings of their connection, while responses are lost. */
@Timeout(120)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class ConnectionDefaultsTest {

  private final SingleMember member;
  private final String name;
  private final AtomicInteger txns = new AtomicInteger();
  private volatile Predicate<String> isLost = method -> false;

  ConnectionDefaultsTest(SingleMember member) {
    this.member = member;
    this.name = member.newPrefix() + "name";
  }

  private Etcd connect(Consumer<CallSettings.Builder> defaults) {
    return connect(member.cluster().endpoints().get(0), defaults);
  }

  private Etcd connect(String endpoint, Consumer<CallSettings.Builder> defaults) {
    var losses = new LostResponses(method -> isLost.test(method));
    return Etcd.builder()
        .endpoints(endpoint)
        .calls(call -> defaults.accept(call.timeout(PATIENCE)))
        .grpc(GrpcTuning.builder().interceptor(losses).build())
        .build();
  }

  private Etcd connect(TcpProxy proxy, Consumer<CallSettings.Builder> defaults) {
    return connect("http://" + proxy.authority(), defaults);
  }

  private TcpProxy refusingProxy() {
    URI target = URI.create(member.cluster().endpoints().get(0));
    TcpProxy proxy = TcpProxy.to(target.getHost(), target.getPort());
    proxy.refuse();
    return proxy;
  }

  private void loseEverySecondTxn() {
    isLost = method -> method.equals("Txn") && txns.getAndIncrement() % 2 == 0;
  }

  @Test
  void aCounterDoesNotAddTwiceOnAnIdempotentConnection() {
    isLost = method -> method.equals("Txn") && txns.getAndIncrement() == 0;
    try (Etcd etcd = connect(call -> call.idempotent(true))) {
      Counter counter = etcd.coordination().counter(name);

      Throwable failure = catchThrowable(() -> counter.add(5));

      assertThat(counter.get()).isEqualTo(5);
      assertThat(failure).isInstanceOf(OutcomeUnknownException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCounterAddsExactlyOnce(boolean isDefault) {
    loseEverySecondTxn();
    try (Etcd etcd = connect(call -> call.exactlyOnce(isDefault))) {
      CoordinationClient client =
          isDefault
              ? etcd.coordination()
              : etcd.coordination().with(call -> call.exactlyOnce(true));

      assertThat(client.counter(name).add(5)).isEqualTo(5);
      assertThat(client.counter(name).add(2)).isEqualTo(7);
    }
  }

  @Test
  void aCounterRetriesIfTheResponseToAConflictingAttemptIsLost() {
    try (Etcd etcd = connect(call -> call.exactlyOnce(true))) {
      Revision conflict = etcd.kv().put(name, "5").header().revision().next();
      isLost = "Txn"::equals;

      CompletableFuture<Long> sum = etcd.coordination().counter(name).addAsync(2);
      Polling.await(
          "the mark",
          PATIENCE,
          () -> member.kv().getWithHeader(name).header().revision().equals(conflict));
      member.kv().compact(conflict);
      isLost = method -> false;

      assertThat(sum).succeedsWithin(PATIENCE).isEqualTo(7L);
    }
  }

  @Test
  void aLockIsHandedOverWithExactlyOnce() {
    loseEverySecondTxn();
    try (Etcd etcd = connect(call -> call.exactlyOnce(true))) {
      Lock lock = etcd.coordination().lock(name);
      HeldLock first = lock.acquire(PATIENCE);
      assertThat(lock.tryAcquire()).isEmpty();
      CompletableFuture<HeldLock> second = lock.acquireAsync(PATIENCE);

      first.kv().put(name, "first");
      assertThat(second).isNotDone();
      first.close();
      second.join().close();

      EtcdException late =
          catchThrowableOfType(EtcdException.class, () -> first.kv().put(name, "late"));
      assertThat(late.code()).isEqualTo(Code.GUARD_FAILED);
      assertThat(late.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(member.kv().get(KeyRange.prefix(name)).kvs())
          .extracting(KeyValue::version)
          .containsExactly(1L);
    }
  }

  @Test
  void aLeaderIsElectedWithExactlyOnce() {
    loseEverySecondTxn();
    try (Etcd etcd = connect(call -> call.exactlyOnce(true))) {
      Election election = etcd.coordination().election(name);

      try (Leadership leadership = election.campaign("one", PATIENCE)) {
        leadership.proclaim("two");
        assertThat(election.leader().orElseThrow().version()).isEqualTo(2);
      }

      assertThat(election.leader()).isEmpty();
    }
  }

  @Test
  void acquireRetriesCreatingASessionUntilItsOwnTimeout() {
    try (TcpProxy proxy = refusingProxy();
        Etcd etcd = connect(proxy, call -> call.timeout(Duration.ofMillis(300)))) {
      CompletableFuture<HeldLock> held = etcd.coordination().lock(name).acquireAsync(PATIENCE);

      assertThatThrownBy(() -> etcd.coordination().lock(name).acquire(Duration.ofMillis(500)))
          .hasMessageStartingWith("lock: not acquired within 500 ms");
      proxy.accept();

      assertThat(held).succeedsWithin(PATIENCE);
    }
  }

  @Test
  void acquireAsyncFailsWithTheCauseIfNoSessionCanBeCreated() {
    Etcd etcd = connect(call -> {});
    etcd.close();

    assertThatThrownBy(etcd.coordination().lock(name).acquireAsync(PATIENCE)::join)
        .cause()
        .isInstanceOfSatisfying(
            EtcdException.class, failure -> assertThat(failure.code()).isEqualTo(Code.CLOSED));
  }

  @Test
  void withoutWaitForReadyAcquireFailsDuringAnOutage() {
    try (TcpProxy proxy = refusingProxy();
        Etcd etcd = connect(proxy, call -> call.waitForReady(false))) {
      EtcdException failure =
          catchThrowableOfType(
              EtcdException.class, () -> etcd.coordination().lock(name).acquire(PATIENCE));

      assertThat(failure.code()).isEqualTo(Code.UNAVAILABLE);
    }
  }

  @Test
  void withoutWaitForReadyACandidateBacksOffBetweenCampaigns() {
    AtomicInteger grants = new AtomicInteger();
    isLost =
        method -> {
          if (method.equals("LeaseGrant")) {
            grants.incrementAndGet();
          }
          return false;
        };
    try (TcpProxy proxy = refusingProxy();
        Etcd etcd = connect(proxy, call -> call.waitForReady(false))) {
      long start = System.nanoTime();

      CompletableFuture<?> led =
          CompletableFuture.runAsync(
              () -> etcd.coordination().election(name).lead("one", leadership -> {}));
      Polling.await("campaigns", PATIENCE, () -> grants.get() > 4);
      proxy.accept();

      assertThat(led).succeedsWithin(PATIENCE);
      assertThat(Duration.ofNanos(System.nanoTime() - start).dividedBy(grants.get()))
          .isGreaterThan(Duration.ofMillis(20));
    }
  }
}
