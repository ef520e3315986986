package dev.rondo.etcd.integration.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.testing.Patience;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each call is told the truth when it, its batch or another call of that fails. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.batch.BatchServer#ofEach")
@FullRun.Scenarios
class BatchFailuresTest extends BatchingClient {
  @Test
  void aMissingLeaseFailsOnlyItsCall() {
    LeaseId lease = etcd.leases().grant(Duration.ofMinutes(1)).id();

    for (AsyncKvClient each : List.of(kv, once())) {
      plain.delete(KEYS);
      var puts =
          gathering.burst(
              CALLS, i -> each.put(key(i), "", put -> put.lease(i == ODD ? LeaseId.of(7) : lease)));

      assertOnlyOddCallFails(puts, key(ODD), Code.LEASE_NOT_FOUND);
      assertWrittenOnce(CALLS - 1);
      assertThat(stored()).allMatch(stored -> stored.lease().equals(lease));
    }
  }

  @Test
  void keepingTheValueOfAMissingKeyFailsOnlyItsCall() {
    var puts = gathering.burst(CALLS, i -> kv.put(key(i), "", put -> put.ignoreValue(i == ODD)));

    assertOnlyOddCallFails(puts, key(ODD), Code.KEY_NOT_FOUND);
    assertWrittenOnce(CALLS - 1);
  }

  @Test
  void aFutureRevisionFailsOnlyItsGet() {
    var gets =
        gathering.burst(
            CALLS,
            i ->
                i == ODD
                    ? kv.get(key(i), get -> get.revision(Revision.of(1L << 40)))
                    : kv.get(key(i)));

    assertOnlyOddCallFails(gets, key(ODD), Code.FUTURE_REVISION);
  }

  @Test
  void aMissingPermissionFailsOnlyItsCall() {
    IntFunction<String> key = i -> i == ODD ? "secret" : key(i);
    List<IntFunction<CompletableFuture<?>>> kinds =
        List.of(
            i -> kv.get(key.apply(i)),
            i -> kv.putIfAbsent(key.apply(i), ""),
            i -> kv.delete(key.apply(i)),
            i -> kv.put(key.apply(i), ""));

    for (var kind : kinds) {
      var calls = gathering.burst(CALLS, i -> kind.apply(i).thenApply(done -> i));

      if (server.access == BatchServer.Access.DIRECT) {
        assertThat(calls).noneMatch(CompletableFuture::isCompletedExceptionally);
      } else {
        assertOnlyOddCallFails(calls, "secret", Code.PERMISSION_DENIED);
        assertThat(failure(calls.get(ODD)))
            .hasMessageContaining("secret")
            .hasMessageNotContaining("a/k");
      }
    }
    assertWrittenOnce(CALLS - 1);
  }

  @Test
  void batchedGetsSucceedEvenIfTheirCombinedResponseIsTooLarge() {
    IntStream.range(0, 10).forEach(i -> plain.put(key(i), "x".repeat(30_000)));
    Gathering other = new Gathering();
    try (Etcd limited = other.connect(server.client().maxResponseBytes(100_000))) {
      limited.kv().get("a/connected");

      var gets = other.burst(10, i -> limited.kv().async().get(key(i)));

      assertThat(other.batches()).isNotEmpty();
      assertThat(gets).allMatch(get -> get.join().isPresent());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {100_000, 1_000_000})
  void getsSucceedIfTheirValuesHaveSuddenlyBecomeLarge(int bytes) {
    Gathering other = new Gathering();
    try (Etcd limited = other.connect(server.client())) {
      limited.kv().getAll(Collections.nCopies(500, key(0))); // batches have their full size now
      plain.put(key(0), "x".repeat(bytes));

      var gets = other.burst(60, i -> limited.kv().async().get(key(0)).thenApply(Optional::get));

      assertThat(other.batches()).singleElement().returns(58, TxnRequest::getSuccessCount);
      assertThat(gets).allMatch(get -> get.join().value().size() == bytes);
    }
  }

  @Test
  void aCancelledGetLeavesTheOtherGetsOfItsBatchAlone() {
    fill(CALLS);
    var gets = gathering.gather(CALLS, i -> kv.get(key(i)));
    Runnable releaseEarlier = gathering.releaseLaterCalls();
    await().until(() -> gathering.batchedKeys().contains(key(ODD)));

    gets.get(ODD).cancel(true);
    releaseEarlier.run();

    assertThat(gets).filteredOn(get -> !get.isCancelled()).allMatch(get -> get.join().isPresent());
  }

  @Test
  void aLostResponseLeavesEachOutcomeUnknownAndNothingIsSentAgain() {
    gathering.loseResponseOfBatch(() -> {});

    var puts = gathering.burst(CALLS, i -> kv.put(key(i), ""));

    List<EtcdException> failures =
        puts.stream()
            .filter(CompletableFuture::isCompletedExceptionally)
            .map(BatchingClient::failure)
            .toList();
    assertThat(failures)
        .hasSameSizeAs(gathering.batchedKeys())
        .doesNotHaveDuplicates()
        .allMatch(
            failure ->
                failure instanceof OutcomeUnknownException && failure.operation().equals("put"));
    assertWrittenOnce(CALLS);
  }

  @Test
  void anExactlyOnceBatchSharesASlotAndIsRetriedAfterALostResponse() {
    AsyncKvClient once = once();
    fill(ODD);
    gathering.loseResponseOfBatch(() -> {});

    var deletes = gathering.burst(CALLS, i -> once.delete(key(i)));

    assertThat(gathering.batches()).as("the batch and its retry").hasSize(2);
    for (int i = 0; i < CALLS; i++) {
      assertThat(deletes.get(i).join().deleted()).isEqualTo(i < ODD ? 1 : 0);
    }
    assertThat(plain.get(KeyRange.prefix("a/slots/")).count()).isLessThan(4);
  }

  @Test
  void anIdempotentWriteThatIsRefusedAfterALostResponseHasAnUnknownOutcome() {
    LeaseId lease = etcd.leases().grant(Duration.ofMinutes(1)).id();
    AsyncKvClient retrying = kv.with(call -> call.idempotent(true));
    gathering.loseResponseOfBatch(() -> server.root.leases().revoke(lease));

    var puts =
        gathering.burst(
            CALLS,
            i -> retrying.put(key(i), "", put -> put.lease(i == ODD ? lease : LeaseId.NONE)));

    assertThat(puts).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(1);
    assertThat(failure(puts.get(ODD)).code()).isEqualTo(Code.LEASE_NOT_FOUND);
    assertThat(failure(puts.get(ODD)).outcome()).isEqualTo(WriteOutcome.UNKNOWN);
  }

  @Test
  void laterCallsAreNotBlockedByAnUnansweredRequest() {
    var puts = gathering.gather(CALLS, i -> kv.put(key(i), ""));

    Runnable respond = gathering.releaseLaterCalls();

    puts.get(ODD).join();
    kv.put(key(CALLS), "").join();
    assertThat(puts.get(0)).isNotDone();
    respond.run();
  }

  @Test
  void aCallThatIsCancelledWhileItWaitsIsNotSent() {
    var puts = gathering.gather(CALLS, i -> kv.put(key(i), ""));

    puts.get(ODD).cancel(true);
    EtcdException told = failure(puts.get(ODD));
    gathering.release();

    assertThat(told.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    puts.stream().filter(put -> !put.isCancelled()).forEach(CompletableFuture::join);
    assertWrittenOnce(CALLS - 1);
    assertThat(plain.get(key(ODD))).isEmpty();
  }

  @Test
  void aCallCancelledAfterItsBatchWasSentHasAnUnknownOutcome() {
    var puts = gathering.gather(200, i -> kv.put(key(i), "")); // a full batch does not wait
    Polling.await("the batch", Patience.PATIENCE, () -> plain.get(key(ODD)).isPresent());

    puts.get(ODD).cancel(true);
    EtcdException told = failure(puts.get(ODD));
    gathering.release();

    assertThat(told.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
    puts.stream().filter(put -> !put.isCancelled()).forEach(CompletableFuture::join);
    assertWrittenOnce(200);
  }

  @Test
  void aCallWhoseTimeoutExpiresWhileItWaitsIsNotSent() {
    var puts = gathering.gather(CALLS, i -> kv.put(key(i), ""));

    gathering.advance(Duration.ofMinutes(1)); // as if the process had been paused
    EtcdException told = failure(puts.get(ODD));

    assertThat(told.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(told.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(gathering.batches()).isEmpty();
  }

  @Test
  void closeFailsQueuedCallsAsNotApplied() {
    var puts = gathering.gather(CALLS, i -> kv.put(key(i), ""));

    etcd.close();
    gathering.release();

    assertThat(failure(puts.get(ODD)).code()).isEqualTo(Code.CLOSED);
    assertThat(failure(puts.get(ODD)).outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure(kv.put(key(0), "")).code()).isEqualTo(Code.CLOSED);
    assertThat(plain.get(key(ODD))).isEmpty();
  }

  @Test
  void aGracefulCloseLetsWaitingCallsFinish() {
    AsyncKvClient once = once();
    var puts = gathering.gather(CALLS, i -> once.put(key(i), ""));

    var closed = CompletableFuture.supplyAsync(() -> etcd.close(Patience.PATIENCE));
    Polling.await(
        "the close", Patience.PATIENCE, () -> etcd.connection().outageReason().isPresent());
    gathering.release();

    assertThat(closed.join()).isTrue();
    puts.forEach(CompletableFuture::join);
    assertWrittenOnce(CALLS);
  }
}
