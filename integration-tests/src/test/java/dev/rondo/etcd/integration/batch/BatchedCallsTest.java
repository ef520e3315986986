package dev.rondo.etcd.integration.batch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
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
import dev.rondo.etcd.testing.run.FullRun;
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

/** Tests which calls share a batch, and that each gets the result that it would have got alone. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.batch.BatchServer#ofEach")
@FullRun.Scenarios
class BatchedCallsTest extends BatchingClient {
  @Test
  void sequentialCallsAreNotWrappedInTransactions() {
    RequestCounter transactions =
        RequestCounter.ofMessages(
            sent -> sent instanceof TxnRequest txn && txn.getSerializedSize() > 0); // not probes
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
  void batchedPutsShareARevisionAndEachReturnsIt() {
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
  void callsOfDifferentKindsAreBatchedSeparately() {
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
  void callsThatAreUnsafeToBatchAreSentIndividually() {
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
  void lockKeysAreNotBatched() {
    Lock lock = etcd.coordination().lock("a/k");
    lock.acquire(Patience.PATIENCE);

    gathering.gather(8, i -> lock.acquireAsync(Duration.ofMinutes(1)));
    Polling.await(
        "all keys, though no call has ended", Patience.PATIENCE, () -> stored().size() == 9);

    assertThat(stored()).extracting(KeyValue::createRevision).doesNotHaveDuplicates();
  }

  @Test
  void conditionalWritesAreBatchedAndEachGetsItsOwnResult() {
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
  void singleKeyTransactionsAreBatched() {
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
  void callsWithEqualGuardsShareABatchAndAllFailIfTheGuardFails() {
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
  void aLargePutIsSentImmediatelyWithoutBatching() {
    String large = "x".repeat(1_400_000);

    var puts = gathering.gather(CALLS, i -> kv.put(key(i), i == ODD ? large : ""));
    Polling.await("the large put", Patience.PATIENCE, () -> plain.get(key(ODD)).isPresent());
    gathering.release();

    puts.forEach(CompletableFuture::join);
    assertThat(gathering.batchedKeys()).hasSizeGreaterThan(90).doesNotContain(key(ODD));
    assertWrittenOnce(CALLS);
  }

  @Test
  void batchesStayWithinTheOperationAndSizeLimits() {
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
  void onlyTheFirstDeleteBatchWaitsForAStorageQuotaCheck() {
    gathering.burst(CALLS, i -> kv.delete(key(i)));
    assertThat(gathering.transactions())
        .extracting(TxnRequest::getSuccessCount)
        .first()
        .isEqualTo(0);
    gathering.advance(Duration.ofMinutes(-1)); // however long this machine takes

    gathering.burst(CALLS, i -> kv.delete(key(i)));

    assertThat(gathering.transactions()).isNotEmpty().allMatch(txn -> txn.getSuccessCount() > 0);
  }
}
