package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a burst of transactions slows down, and does not collapse. */
@Timeout(180)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@FullRun.Heavy
class TransactLoadTest {
  private static final Duration LONG_WAIT = Duration.ofMinutes(2);

  private final RequestCounter commits =
      RequestCounter.ofMessages(
          message ->
              message instanceof TxnRequest txn
                  && txn.getSuccessList().stream().anyMatch(RequestOp::hasRequestPut));
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final Etcd etcd;
  private final KvClient kv;

  TransactLoadTest(SingleMember member) {
    etcd =
        Etcd.builder()
            .endpoints(member.cluster().endpoints())
            .calls(call -> call.timeout(LONG_WAIT))
            .grpc(GrpcTuning.builder().interceptor(commits).build())
            .build();
    kv = etcd.kv().namespace(member.newPrefix());
  }

  @AfterEach
  void close() {
    released.complete(null);
    etcd.close();
  }

  private static long add(Transaction tx, String key) {
    long next = tx.get(key).map(found -> found.value(Codec.int64())).orElse(0L) + 1;
    tx.put(key, Long.toString(next));
    return next;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBurstOfIncrementsOnOneKeyCausesFewConflicts(boolean isExactlyOnce) {
    int count = Lengths.of(300, 1000);
    AsyncKvClient async = kv.async().with(call -> call.exactlyOnce(isExactlyOnce));

    var sums = Stream.generate(() -> async.transact(tx -> add(tx, "hot"))).limit(count).toList();

    assertThat(sums.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
    assertThat(kv.get("hot").orElseThrow().version()).isEqualTo(count);
    assertThat(commits.count()).isLessThan(count * 6 / 5);
  }

  @Test
  void atMost64CallbacksRunAtOnceOnTheDefaultExecutor() {
    AtomicInteger runs = new AtomicInteger();
    Function<Transaction, Void> blocking =
        tx -> {
          runs.incrementAndGet();
          return released.join();
        };
    var blocked = Stream.generate(() -> kv.async().transact(blocking)).limit(64).toList();
    Polling.await("all runs", LONG_WAIT, () -> runs.get() == 64);

    var late = kv.async().with(call -> call.timeout(Duration.ofMillis(300))).transact(blocking);
    var elsewhere =
        kv.async()
            .with(call -> call.executor(task -> new Thread(task).start()))
            .transact(tx -> add(tx, "key"));

    var failure = catchThrowableOfType(EtcdException.class, () -> Blocking.await(late));
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure).hasMessageContaining("waited for a thread");
    assertThat(elsewhere).succeedsWithin(LONG_WAIT);
    assertThat(runs).hasValue(64);
    released.complete(null);
    blocked.forEach(CompletableFuture::join);
  }

  @Test
  void callbacksCanWaitForNestedTransactionsWithoutDeadlock() {
    var outer =
        Stream.generate(
                () ->
                    kv.async()
                        .transact(tx -> kv.async().transact(inner -> add(inner, "hot")).join()))
            .limit(100)
            .toList();

    assertThat(outer.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
  }

  @Test
  void aNestedTransactionDoesNotQueueBehindItsRetriedOuterTransaction() {
    AtomicInteger innerRuns = new AtomicInteger();
    AtomicInteger runs = new AtomicInteger();

    kv.transact(
        tx -> {
          add(tx, "hot");
          if (runs.incrementAndGet() == 1) {
            return kv.put("hot", "1"); // so the next run is in a turn
          }
          return kv.transact(
              inner -> {
                innerRuns.incrementAndGet();
                inner.put("log", inner.get("hot").orElseThrow().value().utf8());
                return null;
              });
        });

    assertThat(innerRuns).hasValue(1);
  }

  @Test
  void aCallbackThatBlocksDuringARetryDoesNotBlockOtherTransactions() {
    AtomicInteger runs = new AtomicInteger();
    var stuck =
        kv.async()
            .transact(
                tx -> {
                  long sum = add(tx, "hot");
                  if (runs.incrementAndGet() == 1) {
                    kv.put("hot", "1");
                  } else {
                    released.join();
                  }
                  return sum;
                });
    Polling.await("the second run", LONG_WAIT, () -> runs.get() == 2);

    long other = kv.transact(tx -> add(tx, "hot"));
    released.complete(null);

    assertThat(other).isEqualTo(2);
    assertThat(stuck).succeedsWithin(LONG_WAIT).isEqualTo(3L);
  }

  @Test
  void noCommitIsSentWithoutTimeForItsResponse() {
    Duration timeout = Duration.ofSeconds(2);
    KvClient hasty = kv.with(call -> call.timeout(timeout));
    kv.get("connected");

    var failure =
        catchThrowableOfType(
            EtcdException.class,
            () ->
                hasty.transact(
                    tx -> {
                      tx.put("key", "");
                      Sleep.of(timeout.minusMillis(90)); // the application's slow code
                      return null;
                    }));

    assertThat(commits.count()).isZero();
    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
  }
}
