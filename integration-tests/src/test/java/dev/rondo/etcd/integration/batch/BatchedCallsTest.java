package dev.rondo.etcd.integration.batch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.DeleteOptions;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.Patience;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.TxnRequest;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that each call in a batch ends as it would have alone. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.batch.BatchServer#ofEach")
class BatchedCallsTest extends BatchingClient {
  @Test
  void aCallThatFindsNothingToWaitForGoesAsItself() {
    RequestCounter transactions = RequestCounter.ofMessages(TxnRequest.class::isInstance);
    GrpcTuning counted = GrpcTuning.builder().interceptor(transactions).build();
    try (Etcd lone = server.client().batching().grpc(counted).build()) {
      for (int i = 0; i < 5; i++) {
        lone.kv().put(key(i), "");
        lone.kv().get(key(i));
        lone.kv().delete(key(i));
      }
    }

    assertThat(transactions.count()).isZero();
  }

  @Test
  void putsShareARevisionAndEachIsToldIt() {
    var puts = gathering.burst(CALLS, i -> kv.put(key(i), "v" + i));

    assertThat(gathering.batches()).hasSize(1);
    assertThat(stored().stream().map(KeyValue::modRevision).distinct()).hasSizeLessThan(4);
    for (int i = 0; i < CALLS; i++) {
      KeyValue stored = plain.get(key(i)).orElseThrow();
      assertThat(stored.value().utf8()).isEqualTo("v" + i);
      assertThat(puts.get(i).join().header().revision()).isEqualTo(stored.modRevision());
      assertThat(puts.get(i).join().header().clusterId())
          .isEqualTo(puts.get(0).join().header().clusterId());
    }
  }

  @Test
  void getsAndDeletesHaveTheirOwnResults() {
    fill(ODD);

    var gets = gathering.burst(CALLS, i -> kv.get(key(i)));
    assertThat(gathering.batches()).hasSize(1);
    for (int i = 0; i < CALLS; i++) {
      assertThat(gets.get(i).join()).isEqualTo(plain.get(key(i)));
    }

    var deletes = gathering.burst(CALLS, i -> kv.delete(key(i)));
    assertThat(gathering.batches()).hasSize(1);
    for (int i = 0; i < CALLS; i++) {
      assertThat(deletes.get(i).join().deleted()).isEqualTo(i < ODD ? 1 : 0);
    }
    assertThat(stored()).isEmpty();
  }

  @Test
  void namespacesShareABatch() {
    gathering.burst(CALLS, i -> kv.namespace(key(i) + "/").put("name", "v" + i));
    assertThat(gathering.batches()).hasSize(1);

    var gets = gathering.burst(CALLS, i -> kv.namespace(key(i) + "/").get("name"));

    assertThat(gathering.batches()).hasSize(1);
    assertThat(gets.get(ODD).join().orElseThrow().key().utf8()).isEqualTo("name");
    assertThat(gets.get(ODD).join().orElseThrow().value().utf8()).isEqualTo("v" + ODD);
  }

  @Test
  void aKeyThatIsWrittenTwiceGoesIntoALaterBatch() {
    var puts = gathering.burst(CALLS, i -> kv.put(key(i % ODD), ""));

    assertThat(puts).noneMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(gathering.batches()).hasSize(2);
    assertThat(stored()).hasSize(ODD).allMatch(each -> each.version() == 2);
  }

  @Test
  void callsOfDifferentKindsShareNoBatch() {
    AsyncKvClient once = once();
    List<Function<String, CompletableFuture<?>>> kinds =
        List.of(
            key -> kv.get(key),
            key -> kv.put(key, ""),
            key -> kv.delete(key),
            key -> kv.putIfAbsent(key, ""),
            key -> once.put(key, ""),
            key -> kv.with(call -> call.idempotent(true)).put(key, ""),
            key -> kv.with(call -> call.timeout(Duration.ofSeconds(50))).put(key, ""),
            key -> kv.guardedBy(Compare.missing("a/guard")).put(key, ""));

    var calls =
        gathering.burst(80, i -> kinds.get(i % 8).apply(key(i % 8) + "/" + i).thenApply(done -> i));

    assertThat(calls).noneMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(gathering.batches())
        .hasSize(kinds.size())
        .allSatisfy(
            batch ->
                assertThat(
                        batch.getSuccessList().stream()
                            .map(Gathering::key)
                            .filter(key -> key.startsWith("a/k"))
                            .map(key -> key.charAt(3))
                            .distinct())
                    .hasSize(1));
  }

  @Test
  void whatIsNotSafeInABatchGoesAlone() {
    LeaseId lease = etcd.leases().grant(Duration.ofMinutes(1)).id();
    List<Function<String, CompletableFuture<?>>> alone =
        List.of(
            key -> kv.get(KeyRange.prefix(key)),
            key -> kv.get(key, GetOptions::serializable),
            key -> kv.delete(KeyRange.prefix(key)),
            key -> kv.delete(key, DeleteOptions::prevKv),
            key -> kv.put(key, "", PutOptions::prevKv),
            key -> kv.putIfAbsent(key + "/queued", "", lease),
            key -> kv.txn(Txn.of(Op.put(key, ""))),
            key -> kv.txn(Txn.when(Compare.missing("a/other")).then(Op.put(key, ""))),
            key ->
                kv.txn(Txn.when(Compare.missing(key)).then(Op.delete(key)).orElse(Op.put(key, ""))),
            key -> kv.guardedBy(Compare.missing(KeyRange.prefix("a/none"))).delete("a/none" + key));

    for (var call : alone) {
      var calls = gathering.burst(6, i -> call.apply(key(i)).thenApply(done -> i));

      assertThat(calls).noneMatch(CompletableFuture::isCompletedExceptionally);
      assertThat(gathering.batches()).as("call %s", alone.indexOf(call)).isEmpty();
    }
  }

  @Test
  void theKeysOfLocksGoIntoNoBatch() {
    Lock lock = etcd.coordination().lock("a/k");
    lock.acquire(Patience.PATIENCE);

    gathering.gather(8, i -> lock.acquireAsync(Duration.ofMinutes(1)));
    Polling.await(
        "all keys, though no call has ended", Patience.PATIENCE, () -> stored().size() == 9);

    assertThat(stored()).extracting(KeyValue::createRevision).doesNotHaveDuplicates();
  }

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
  void conditionalWritesGoTogetherAndEachLearnsItsOwnFate() {
    for (AsyncKvClient each : List.of(kv, once())) {
      plain.delete(KEYS);
      var created = gathering.burst(CALLS, i -> each.putIfAbsent(key(i), "old"));
      assertThat(created).allMatch(put -> put.join().succeeded());
      assertThat(gathering.batches()).hasSize(1);
      plain.put(key(ODD), "other");

      var swapped = gathering.burst(CALLS, i -> each.compareAndSet(key(i), "old", "new"));

      assertThat(gathering.batchedKeys()).contains(key(ODD));
      assertThat(swapped)
          .filteredOn(put -> !put.join().succeeded())
          .containsExactly(swapped.get(ODD));
      assertThat(swapped.get(ODD).join().existing().orElseThrow().value().utf8())
          .isEqualTo("other");
      assertThat(stored()).hasSize(CALLS).allMatch(stored -> stored.version() == 2);
    }
  }

  @Test
  void transactionsOfOneKeyGoTogether() {
    fill(CALLS);

    var deletes =
        gathering.burst(
            CALLS,
            i ->
                kv.txn(
                    Txn.when(Compare.version(key(i)).isEqualTo(1))
                        .then(Op.delete(key(i)))
                        .orElse(Op.get(key(i)))));

    assertThat(gathering.batches()).hasSize(1);
    assertThat(deletes)
        .allMatch(
            txn ->
                txn.join().succeeded()
                    && txn.join().results().size() == 1
                    && txn.join().delete(0).deleted() == 1);
    assertThat(stored()).isEmpty();
  }

  @Test
  void equalGuardsShareABatchAndFailEachCall() {
    IntFunction<AsyncKvClient> guarded = i -> kv.guardedBy(Compare.missing("a/guard"));
    gathering.burst(CALLS, i -> guarded.apply(i).put(key(i), ""));
    assertThat(gathering.batches()).hasSize(1);
    plain.put("a/guard", "");
    List<AsyncKvClient> clients = IntStream.range(0, CALLS).mapToObj(guarded).toList();

    var puts = gathering.burst(CALLS, i -> clients.get(i).put(key(i), ""));

    assertThat(puts).allMatch(put -> failure(put).code() == Code.GUARD_FAILED);
    assertThat(clients).allMatch(AsyncKvClient::hasGuardFailed);
    assertWrittenOnce(CALLS);
  }

  @Test
  void aReadSeesWhatWasWrittenBeforeItBegan() {
    var earlier = gathering.gather(CALLS, i -> kv.get(key(0)));
    plain.put(key(0), "new");

    var later = kv.get(key(0));
    gathering.release();

    assertThat(later.join()).isPresent();
    assertThat(earlier.get(CALLS - 1).join()).as("shares its batch").isPresent();
  }

  @Test
  void aSerializableGetSeesBatchedWritesAlsoInTheCacheOfAProxy() {
    assertThat(etcd.kv().get(key(ODD), GetOptions::serializable)).isEmpty();

    gathering.burst(CALLS, i -> kv.putIfAbsent(key(i), ""));
    assertThat(etcd.kv().get(key(ODD), GetOptions::serializable)).isPresent();
    gathering.burst(CALLS, i -> kv.delete(key(i)));

    assertThat(etcd.kv().get(key(ODD), GetOptions::serializable)).isEmpty();
  }

  @Test
  void aLargeValueGoesAloneAndAtOnce() {
    String large = "x".repeat(1_400_000);

    var puts = gathering.gather(CALLS, i -> kv.put(key(i), i == ODD ? large : ""));
    Polling.await("the large put", Patience.PATIENCE, () -> plain.get(key(ODD)).isPresent());
    gathering.release();

    puts.forEach(CompletableFuture::join);
    assertThat(gathering.batchedKeys()).hasSizeGreaterThan(90).doesNotContain(key(ODD));
    assertWrittenOnce(CALLS);
  }

  @Test
  void batchesStayWithinWhatEtcdAndItsMirrorTake() {
    AsyncKvClient once = once();

    gathering.burst(300, i -> once.put(key(i), ""));
    assertThat(gathering.batches())
        .extracting(TxnRequest::getSuccessCount)
        .contains(128)
        .allMatch(count -> count <= 128);
    gathering.burst(CALLS, i -> kv.put(key(300 + i), "x".repeat(30_000)));

    assertThat(gathering.batches()).isNotEmpty().allMatch(txn -> txn.getSerializedSize() < 300_000);
    assertWrittenOnce(300 + CALLS);
  }

  @Test
  void getsWhoseResponsesAreTooLargeTogetherAreSentApart() {
    IntStream.range(0, 10).forEach(i -> plain.put(key(i), "x".repeat(30_000)));
    Gathering other = new Gathering();
    try (Etcd limited = other.connect(server.client().maxResponseBytes(100_000))) {
      limited.kv().get("a/connected");

      var gets = other.burst(10, i -> limited.kv().async().get(key(i)));

      assertThat(other.batches()).isNotEmpty();
      assertThat(gets).allMatch(get -> get.join().isPresent());
    }
  }

  @Test
  void largeValuesMakeLaterBatchesOfGetsSmaller() {
    plain.put(key(0), "x".repeat(200_000));
    gathering.burst(10, i -> kv.get(key(0)));

    gathering.burst(20, i -> kv.get(key(0)));

    assertThat(gathering.batches()).isNotEmpty().allMatch(txn -> txn.getSuccessCount() <= 5);
  }

  @Test
  void batchesOfGetsBeginSmallAndBecomeSmallAfterATimeout() {
    assertThat(gathering.batches().get(0).getSuccessCount()).as("of the first getAll").isEqualTo(8);
    gathering.loseResponseOfBatch(
        () -> gathering.advance(Duration.ofMinutes(1)), Status.DEADLINE_EXCEEDED);
    gathering.burst(CALLS, i -> kv.get(key(i)));

    gathering.burst(10, i -> kv.get(key(i)));

    assertThat(gathering.batches()).isNotEmpty().allMatch(txn -> txn.getSuccessCount() == 2);
  }

  @Test
  void onlyTheFirstBatchOfDeletesWaitsForACheckOfTheSpace() {
    gathering.burst(CALLS, i -> kv.delete(key(i)));
    assertThat(gathering.transactions())
        .extracting(TxnRequest::getSuccessCount)
        .first()
        .isEqualTo(0);
    gathering.advance(Duration.ofMinutes(-1)); // however long this machine takes

    gathering.burst(CALLS, i -> kv.delete(key(i)));

    assertThat(gathering.transactions()).hasSize(1);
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
  void oneSlotServesABatchWhoseResponseIsLost() {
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
  void callsDoNotWaitForRequestsThatGetNoResponse() {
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
  void aCallThatIsCancelledAfterItsBatchHasLeftHasAnUnknownOutcome() {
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
  void aCloseEndsWaitingCallsUnapplied() {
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
