package dev.rondo.etcd.integration.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.bulk.BulkException;
import dev.rondo.etcd.kv.bulk.BulkResult;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests batches on servers that take less than the client believes. */
@ParameterizedClass(name = "{0}")
@MethodSource("servers")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SmallServerLimitsTest extends BatchingClient {
  private static final int MAX_OPERATIONS = 20;
  private static final int MAX_BYTES = 20_000;

  static Stream<BatchServer> servers() {
    return BatchServer.ofEach(
        builder ->
            builder
                .quota(1 << 20)
                .flag("--max-txn-ops=" + MAX_OPERATIONS)
                .flag("--max-request-bytes=" + MAX_BYTES));
  }

  @Test
  @Order(1)
  void batchesAdaptToTheServersOperationLimit() {
    AsyncKvClient once = once();

    for (int round = 0; round < 5; round++) {
      gathering.burst(40, i -> once.put(key(i), "")).forEach(CompletableFuture::join);
    }

    assertThat(gathering.batches())
        .isNotEmpty()
        .allMatch(txn -> txn.getSuccessCount() <= MAX_OPERATIONS);
    assertThat(stored()).hasSize(40).allMatch(each -> each.version() == 5);
  }

  @Test
  @Order(1)
  void batchesAdaptToTheServersRequestSizeLimit() {
    for (int round = 0; round < 2; round++) {
      gathering.burst(12, i -> kv.put(key(i), "x".repeat(3000))).forEach(CompletableFuture::join);
    }

    assertThat(gathering.batches())
        .isNotEmpty()
        .allMatch(txn -> txn.getSerializedSize() <= MAX_BYTES);
    assertThat(stored()).hasSize(12).allMatch(each -> each.version() == 2);
  }

  @Test
  @Order(1)
  void putAllContinuesAfterAValueThatIsTooLarge() {
    Map<String, String> entries = new LinkedHashMap<>();
    IntStream.range(0, 300).forEach(i -> entries.put(key(i), "x".repeat(i == ODD ? MAX_BYTES : 0)));

    BulkException failure =
        catchThrowableOfType(BulkException.class, () -> etcd.kv().putAll(entries));

    assertThat(failure.code()).isEqualTo(Code.REQUEST_TOO_LARGE);
    assertThat(failure.notDone()).containsExactly(Bytes.utf8(key(ODD)));
    assertWrittenOnce(299);
  }

  /** The store stays full. */
  @Test
  @Order(2)
  void aFullStoreRefusesPutsButServesGetsAndDeletes() {
    AsyncKvClient once = once();
    fill(45);
    assertThatThrownBy(
            () -> IntStream.range(0, 10_000).forEach(i -> plain.put("large", "x".repeat(15_000))))
        .hasMessageContaining("space exceeded");

    var puts = gathering.burst(15, i -> kv.put("a/new" + i, ""));
    assertThat(gathering.batches()).hasSize(1);
    var putsOnce = gathering.burst(15, i -> once.put("a/once" + i, ""));
    var gets = gathering.burst(15, i -> kv.get(key(i)));
    var deletes = gathering.burst(15, i -> kv.delete(key(i)));
    var deletesOnce = gathering.burst(15, i -> once.delete(key(15 + i)));
    BulkResult rest =
        etcd.kv().deleteAll(IntStream.range(30, 45).mapToObj(BatchingClient::key).toList());

    assertThat(puts)
        .extracting(BatchingClient::failure)
        .allMatch(put -> put.code() == Code.NO_SPACE && put.outcome() == WriteOutcome.UNKNOWN);
    assertThat(putsOnce)
        .extracting(BatchingClient::failure)
        .allMatch(put -> put.code() == Code.NO_SPACE && put.outcome() == WriteOutcome.NOT_APPLIED);
    assertThat(plain.get(KeyRange.prefix("a/once")).count()).isZero();
    assertThat(gets).allMatch(get -> get.join().isPresent());
    assertThat(deletes).allMatch(delete -> delete.join().deleted() == 1);
    assertThat(deletesOnce).allMatch(delete -> delete.join().deleted() == 1);
    assertThat(rest.count()).isEqualTo(15);
  }
}
