package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.transact.TransactResult;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.testing.Polling;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a transaction is applied once or not at all, whatever its code and the network do. */
@Timeout(60)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class TransactFailureTest {
  private static final Duration BRIEF = Duration.ofMillis(150);
  private static final int MAX_RESPONSE = 64 * 1024;

  private final AtomicInteger responsesToLose = new AtomicInteger();
  private final AtomicInteger runs = new AtomicInteger();
  private final CompletableFuture<Void> blocked = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final Etcd etcd;
  private final KvClient kv;
  private final KvClient other;

  TransactFailureTest(SingleMember member) {
    String prefix = member.newPrefix();
    var losses =
        new LostResponses(method -> method.equals("Txn") && responsesToLose.getAndDecrement() > 0);
    etcd =
        Etcd.builder()
            .endpoints(member.cluster().endpoints())
            .calls(call -> call.timeout(PATIENCE))
            .maxResponseBytes(MAX_RESPONSE)
            .grpc(GrpcTuning.builder().interceptor(losses).build())
            .build();
    kv = etcd.kv().namespace(prefix);
    other = member.kv().namespace(prefix);
  }

  @AfterEach
  void close() {
    released.complete(null);
    etcd.close();
  }

  @Test
  void anExceptionFromTheCallbackReachesTheCallerAndNothingIsWritten() {
    var thrown = new ArithmeticException();
    Function<Transaction, Integer> code =
        writeAnd(
            () -> {
              throw thrown;
            });

    assertThatThrownBy(() -> kv.transact(code)).isSameAs(thrown);
    assertThat(failureOf(kv.async().transact(code))).isSameAs(thrown);
    assertThat(other.get("a")).isEmpty();
  }

  @Test
  void aFailedReadPreventsTheCommitEvenIfItIsCaught() {
    other.put("large", "x".repeat(MAX_RESPONSE));

    Throwable failure =
        catchThrowable(
            () ->
                kv.transact(
                    tx -> {
                      tx.prefetch("large"); // only a hint
                      write(tx);
                      return catchThrowable(() -> tx.get("large"));
                    }));

    assertThat(runs).hasValue(1);
    assertNotApplied(failure, Code.RESPONSE_TOO_LARGE);
  }

  @Test
  void aFailedGuardIsNotRetriedLikeAConflict() {
    KvClient guarded = kv.guardedBy(Compare.exists("owner"));

    Throwable failure = catchThrowable(() -> guarded.transact(this::write));

    assertThat(runs).hasValue(1);
    assertThat(guarded.hasGuardFailed()).isTrue();
    assertNotApplied(failure, Code.GUARD_FAILED);
  }

  @Test
  void aMissingLeaseFailsAllWrites() {
    Throwable failure =
        catchThrowable(
            () ->
                kv.transact(
                    tx -> {
                      tx.put("b", "1", LeaseId.of(17));
                      return write(tx);
                    }));

    assertNotApplied(failure, Code.LEASE_NOT_FOUND);
  }

  @Test
  void aNestedTransactCommitsEvenIfTheOuterCallbackThrows() {
    assertThatThrownBy(
            () ->
                kv.transact(
                    outer -> {
                      outer.put("b", "1");
                      kv.transact(this::write);
                      throw new ArithmeticException();
                    }))
        .isInstanceOf(ArithmeticException.class);

    assertThat(other.get("a")).isPresent();
    assertThat(other.get("b")).isEmpty();
  }

  @Test
  void aTransactionCannotBeUsedAfterItsCallbackOrOnAnotherThread() {
    Transaction ended = kv.transact(tx -> tx);
    Throwable elsewhere =
        kv.transact(tx -> failureOf(CompletableFuture.runAsync(() -> tx.get("a"))));

    assertThatThrownBy(() -> ended.put("a", "1")).isInstanceOf(IllegalStateException.class);
    assertThat(elsewhere).hasCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void codeThatOutlastsTheTimeoutWritesNothing() {
    KvClient hasty = kv.with(call -> call.timeout(BRIEF));

    Throwable failure = catchThrowable(() -> hasty.transact(writeAnd(() -> Sleep.of(BRIEF))));

    assertNotApplied(failure, Code.DEADLINE_EXCEEDED);
  }

  @Test
  void aFutureTimesOutWhileTheCodeBlocks() {
    Throwable failure =
        failureOf(kv.async().with(call -> call.timeout(BRIEF)).transact(writeAnd(this::block)));
    released.complete(null);

    assertNotApplied(failure, Code.DEADLINE_EXCEEDED);
  }

  @Test
  void endlessConflictsEndWithTheTimeout() {
    KvClient hasty = kv.with(call -> call.timeout(BRIEF));

    EtcdException failure =
        catchThrowableOfType(
            EtcdException.class,
            () ->
                hasty.transact(
                    tx -> {
                      tx.get("b");
                      other.put("b", "1");
                      return write(tx);
                    }));

    assertThat(failure.code().category()).isEqualTo(Code.Category.RETRY_LATER);
    assertThat(other.get("a")).isEmpty();
  }

  @Test
  void anInterruptPreventsTheCommit() {
    Throwable failure =
        catchThrowable(() -> kv.transact(writeAnd(Thread.currentThread()::interrupt)));

    assertThat(Thread.interrupted()).isTrue();
    assertNotApplied(failure, Code.CANCELLED);
  }

  @Test
  void aCancelPreventsTheCommit() {
    CompletableFuture<Integer> result = kv.async().transact(writeAnd(this::block));
    assertThat(blocked).succeedsWithin(PATIENCE);

    result.cancel(true);
    released.complete(null);

    assertThat(etcd.connection().close(PATIENCE)).isTrue();
    assertThat(other.get("a")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGracefulCloseWaitsForTheCommit(boolean isExactlyOnce) {
    CompletableFuture<Integer> result =
        kv.async().with(call -> call.exactlyOnce(isExactlyOnce)).transact(writeAnd(this::block));

    CompletableFuture<Boolean> closed =
        CompletableFuture.supplyAsync(() -> etcd.connection().close(PATIENCE));
    Polling.await("refusals", PATIENCE, () -> failureOf(kv.async().transact(tx -> 0)) != null);
    released.complete(null);

    assertThat(result).succeedsWithin(PATIENCE);
    assertThat(closed).succeedsWithin(PATIENCE).isEqualTo(true);
    assertThat(other.get("a")).isPresent();
  }

  @Test
  void completesOnASingleThreadedApplicationExecutor() {
    ExecutorService executor = Executors.newSingleThreadExecutor(task -> new Thread(task, "own"));

    CompletableFuture<String> thread =
        kv.async()
            .with(call -> call.executor(executor).exactlyOnce(true))
            .transact(tx -> Thread.currentThread().getName() + write(tx));

    assertThat(thread).succeedsWithin(PATIENCE).isEqualTo("own1");
    executor.shutdown();
  }

  @Test
  void anUnknownOutcomeNeverRunsTheCodeAgain() {
    responsesToLose.set(1);

    assertThatThrownBy(() -> kv.with(call -> call.idempotent(true)).transact(this::write))
        .isInstanceOf(OutcomeUnknownException.class);

    assertThat(runs).hasValue(1);
    assertThat(other.get("a").orElseThrow().version()).isEqualTo(1);
  }

  @Test
  void exactlyOnceDetectsAConflictEvenIfTheCommitResponseIsLost() {
    int lastRun =
        withSlot()
            .transact(
                writeAnd(
                    () -> {
                      responsesToLose.set(1);
                      if (runs.get() == 1) {
                        other.put("a", "0");
                      }
                    }));

    assertThat(lastRun).isEqualTo(2);
    assertThat(other.get("a").orElseThrow().version()).isEqualTo(2);
  }

  @Test
  void exactlyOnceSucceedsIfTheCommitResponseIsLostAndHistoryIsCompacted() {
    KvClient once = withSlot();
    responsesToLose.set(Integer.MAX_VALUE);

    CompletableFuture<TransactResult<Integer>> result =
        once.async()
            .transactWithRevision(
                tx -> {
                  tx.delete("b"); // its count is gone after the compaction
                  return write(tx);
                });
    Revision applied = Polling.find("commit", PATIENCE, () -> other.get("a")).modRevision();
    other.compact(applied);
    responsesToLose.set(0);

    assertThat(result).succeedsWithin(PATIENCE).isEqualTo(new TransactResult<>(1, applied));
  }

  private KvClient withSlot() {
    KvClient once = kv.with(call -> call.exactlyOnce(true));
    once.put("b", "1");
    return once;
  }

  private int write(Transaction tx) {
    tx.get("a");
    tx.put("a", "1");
    return runs.incrementAndGet();
  }

  private Function<Transaction, Integer> writeAnd(Runnable beforeCommit) {
    return tx -> {
      int run = write(tx);
      beforeCommit.run();
      return run;
    };
  }

  private void block() {
    blocked.complete(null);
    released.join();
  }

  private static Throwable failureOf(CompletableFuture<?> result) {
    return result
        .handle((value, failure) -> failure)
        .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  private void assertNotApplied(Throwable failure, Code code) {
    assertThat(failure)
        .isInstanceOfSatisfying(
            EtcdException.class,
            known -> {
              assertThat(known.code()).isEqualTo(code);
              assertThat(known.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
            });
    assertThat(etcd.connection().close(PATIENCE)).as("the transaction has ended").isTrue();
    assertThat(other.get("a")).isEmpty();
  }
}
