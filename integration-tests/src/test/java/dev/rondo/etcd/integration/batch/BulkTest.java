package dev.rondo.etcd.integration.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.kv.bulk.BulkException;
import dev.rondo.etcd.kv.bulk.BulkResult;
import dev.rondo.etcd.testing.Patience;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests {@code putAll}, {@code getAll} and {@code deleteAll}. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.batch.BatchServer#ofEach")
@FullRun.Scenarios
class BulkTest extends BatchingClient {
  private static final int MANY = 2000;

  private static Map<String, String> entries(int count) {
    Map<String, String> entries = new LinkedHashMap<>();
    IntStream.range(0, count).forEach(i -> entries.put(key(i), "v" + i));
    return entries;
  }

  @SuppressWarnings("StreamToIterable") // such a source can be read only once, which must do
  private static Iterable<Map.Entry<Bytes, Bytes>> lazily(int count, IntFunction<String> key) {
    return IntStream.range(0, count)
            .mapToObj(i -> Map.entry(Bytes.utf8(key.apply(i)), Bytes.utf8("v" + i)))
        ::iterator;
  }

  private static BulkException bulkFailure(Runnable call) {
    return catchThrowableOfType(BulkException.class, call::run);
  }

  private void assertTruthful(BulkException failure, int given) {
    Set<Bytes> stored = stored().stream().map(KeyValue::key).collect(Collectors.toSet());
    assertThat(failure.done().size() + failure.notDone().size() + failure.unknown().size())
        .isEqualTo(given);
    assertThat(failure.done()).allMatch(stored::contains);
    assertThat(failure.notDone()).noneMatch(stored::contains);
  }

  @Test
  void manyKeysAreWrittenReadAndDeleted() {
    Map<String, String> entries = entries(MANY);
    List<String> keys = new ArrayList<>(entries.keySet());
    keys.add(ODD, "a/missing");

    BulkResult put = etcd.kv().with(call -> call.batching(false)).putAll(entries);
    assertThat(gathering.batches())
        .filteredOn(txn -> txn.getSuccess(0).hasRequestPut())
        .hasSize(16);
    assertThat(put)
        .isEqualTo(new BulkResult(MANY, plain.getWithHeader("a/any").header().revision()));

    Map<String, KeyValue> found = etcd.kv().getAll(keys);
    assertThat(List.copyOf(found.keySet())).isEqualTo(List.copyOf(entries.keySet()));
    found.forEach((key, stored) -> assertThat(stored.value().utf8()).isEqualTo(entries.get(key)));

    assertThat(etcd.kv().deleteAll(keys).count()).isEqualTo(MANY);
    assertThat(stored()).isEmpty();
  }

  @Test
  void asyncExactlyOnceCallsRespectTheNamespaceGuardsAndLease() {
    LeaseId lease = etcd.leases().grant(Duration.ofMinutes(1)).id();
    AsyncKvClient inner = once().namespace("a/k/").guardedBy(Compare.missing("guard"));

    inner.putAll(entries(300), put -> put.lease(lease)).join();

    assertThat(stored()).hasSize(300).allMatch(each -> each.lease().equals(lease));
    assertThat(inner.getAll(List.of(key(1), key(2))).join().get(key(2)).key().utf8())
        .isEqualTo(key(2));
    plain.put("a/k/guard", "");
    BulkException refused = (BulkException) failure(inner.deleteAll(entries(300).keySet()));
    assertThat(refused.code()).isEqualTo(Code.GUARD_FAILED);
    assertThat(refused.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(refused.notDone()).hasSize(300).first().isEqualTo(Bytes.utf8(key(0)));
  }

  @Test
  void emptyInputSucceedsWithAnEmptyResult() {
    etcd.kv().putAll(Map.of());

    assertThat(etcd.kv().deleteAll(Set.<String>of())).isEqualTo(new BulkResult(0, Revision.NONE));
    assertThat(kv.getAll(Set.<Bytes>of()).join()).isEmpty();
  }

  @Test
  void theLastValueOfAKeyWins() {
    etcd.kv().putAll(lazily(1000, i -> key(i % 200)));

    assertThat(stored())
        .hasSize(200)
        .allMatch(
            each ->
                each.version() == 5 && Integer.parseInt(each.value().utf8().substring(1)) >= 800);
  }

  @Test
  void onlyAFewTransactionsAreInFlight() {
    AtomicInteger taken = new AtomicInteger();
    var all =
        gathering
            .gather(1, i -> kv.putAll(lazily(MANY, each -> key(taken.getAndIncrement()))))
            .get(0);

    Polling.await("four transactions", Patience.PATIENCE, () -> stored().size() >= 4 * 128);

    assertThat(taken.get()).isEqualTo(4 * 128 + 1);
    gathering.release();
    assertThat(all.join().count()).isEqualTo(MANY);
  }

  @Test
  void aRefusedKeyDoesNotStopTheOthers() {
    fill(1000);
    plain.delete(key(ODD));

    BulkException failure =
        bulkFailure(() -> etcd.kv().putAll(entries(1000), PutOptions::ignoreLease));

    assertThat(failure.notDone()).containsExactly(Bytes.utf8(key(ODD)));
    assertThat(failure.failures()).containsOnlyKeys(Bytes.utf8(key(ODD)));
    assertThat(failure)
        .hasMessageStartingWith(
            "putAll: keys done: 999, not done: 1, unknown: 0; etcdserver: key not found");
    assertThat(stored()).hasSize(999).allMatch(each -> each.version() == 2);
  }

  @Test
  void aMissingLeaseAbortsTheWholePutAll() {
    BulkException failure =
        bulkFailure(() -> etcd.kv().putAll(entries(MANY), put -> put.lease(LeaseId.of(7))));

    assertThat(failure.code()).isEqualTo(Code.LEASE_NOT_FOUND);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure.notDone()).hasSize(MANY);
    assertThat(failure.hasUnreadKeys()).isFalse();
    assertThat(failure.failures()).hasSizeLessThanOrEqualTo(4 * 128);
  }

  @Test
  void aLostResponseGivesTheKeysOfOneTransactionAnUnknownOutcome() {
    gathering.loseResponseOfBatch(() -> {});

    BulkException failure = bulkFailure(() -> etcd.kv().putAll(entries(MANY)));

    assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
    assertThat(failure.unknown()).hasSize(128);
    assertThat(failure.done()).hasSize(3 * 128);
    assertTruthful(failure, MANY);
  }

  @Test
  void anInterruptStopsTheCallEvenIfItNeverWaits() {
    IntFunction<String> slow =
        i -> {
          if (i == 300) {
            Polling.await("the batches", Patience.PATIENCE, () -> stored().size() == 256);
            Thread.currentThread().interrupt();
          }
          return key(i);
        };

    BulkException failure = bulkFailure(() -> etcd.kv().putAll(lazily(Integer.MAX_VALUE, slow)));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure.code()).isEqualTo(Code.CANCELLED);
    assertThat(failure.hasUnreadKeys()).isTrue();
    assertThat(stored()).hasSize(256);
    assertTruthful(failure, 301);
  }

  @Test
  void aCancelledCallSendsNoMoreKeys() {
    CompletableFuture<CompletableFuture<?>> call = new CompletableFuture<>();
    IntFunction<String> cancelling =
        i -> {
          if (i == 100) {
            call.join().cancel(true);
          }
          return key(i);
        };

    call.complete(kv.putAll(lazily(Integer.MAX_VALUE, cancelling)));

    assertThat(etcd.close(Patience.PATIENCE)).isTrue();
    assertThat(stored()).isEmpty();
  }

  @Test
  void valuesAreEncodedByACodec() {
    etcd.kv().putAll(Map.of(key(1), 17L), Codec.int64());

    assertThat(stored().get(0).value(Codec.int64())).isEqualTo(17L);
  }

  @Test
  void anInvalidKeyIsRefusedBeforeAnythingIsSentIfItIsInACollection() {
    Map<String, String> entries = entries(MANY);
    entries.put("", "");

    assertThatThrownBy(() -> kv.putAll(entries)).isInstanceOf(IllegalArgumentException.class);
    assertThat(stored()).isEmpty();

    BulkException failure =
        bulkFailure(() -> etcd.kv().putAll(lazily(MANY, i -> i == 700 ? "" : key(i))));
    assertThat(failure.code()).isEqualTo(Code.INVALID_ARGUMENT);
    assertThat(failure.done()).hasSize(700);
    assertThat(failure.failures()).containsOnlyKeys(Bytes.EMPTY);
    assertTruthful(failure, 701);
  }

  @Test
  void reportsPartialProgressIfTheInputIteratorThrows() {
    Exception broken = new IOException("the file is cut short");
    IntFunction<String> failing =
        i -> {
          if (i == 700) {
            BulkTest.<RuntimeException>throwUnchecked(broken);
          }
          return key(i);
        };

    BulkException failure = (BulkException) failure(kv.putAll(lazily(MANY, failing)));

    assertThat(failure).hasRootCause(broken);
    assertThat(failure.hasUnreadKeys()).isTrue();
    assertTruthful(failure, 700);
  }

  @SuppressWarnings("unchecked") // as code in Kotlin does
  private static <X extends Exception> void throwUnchecked(Exception checked) throws X {
    throw (X) checked;
  }

  @Test
  void putAllOnAClosedClientReportsAllKeysAsNotDone() {
    etcd.close();

    BulkException failure = (BulkException) failure(kv.putAll(entries(3)));

    assertThat(failure.code()).isEqualTo(Code.CLOSED);
    assertThat(failure.notDone()).hasSize(3);
  }
}
