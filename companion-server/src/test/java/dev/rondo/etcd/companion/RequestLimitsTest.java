package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that whatever a member accepts can be applied, stored and replayed. */
@Timeout(120)
@Slow
class RequestLimitsTest {
  private static final String TOO_MANY =
      "INVALID_ARGUMENT: etcdserver: too many operations in txn request";
  private static final String TOO_LARGE = "INVALID_ARGUMENT: etcdserver: request is too large";

  @TempDir private Path directory;

  private CompanionClusterBuilder stored() {
    return CompanionCluster.builder().dataDir(directory);
  }

  private void assertStored(String key, String value) {
    try (var cluster = stored().start();
        var client = CompanionClient.of(cluster.member(0))) {
      assertThat(client.get(key)).isEqualTo(value);
    }
  }

  /** Returns a put below {@code depth} nested transactions. */
  private static RequestOp nested(PutRequest put, int depth) {
    var operation = RequestOp.newBuilder().setRequestPut(put).build();
    for (int i = 0; i < depth; i++) {
      operation =
          RequestOp.newBuilder()
              .setRequestTxn(TxnRequest.newBuilder().addSuccess(operation))
              .build();
    }
    return operation;
  }

  /**
   * Returns a transaction that puts "key", and does not run {@code other}, so its response is flat.
   */
  private static TxnRequest putOrElse(RequestOp other) {
    var put =
        CompanionClient.put("key").toBuilder().setValue(ByteString.copyFromUtf8("value")).build();
    return TxnRequest.newBuilder().addSuccess(nested(put, 0)).addFailure(other).build();
  }

  @Test
  void theDeepestTransactionIsReplayedAndADeeperOneIsRefused() {
    var put = CompanionClient.put("deep");
    try (var cluster = stored().maxTxnOps(10_000).start();
        var client = CompanionClient.of(cluster.member(0))) {
      client.kv().txn(putOrElse(nested(put, 200)));

      assertThatThrownBy(() -> client.kv().txn(putOrElse(nested(put, 201)))).hasMessage(TOO_MANY);
    }
    assertStored("key", "value");
  }

  @Test
  void replaysUnknownFieldsNestedToTheProtobufLimit() {
    var unknown = UnknownFieldSet.getDefaultInstance();
    for (int i = 0; i < 99; i++) {
      unknown =
          UnknownFieldSet.newBuilder()
              .addField(99, UnknownFieldSet.Field.newBuilder().addGroup(unknown).build())
              .build();
    }
    try (var cluster = stored().start();
        var client = CompanionClient.of(cluster.member(0))) {
      client.kv().put(CompanionClient.put("key").toBuilder().setUnknownFields(unknown).build());
    }
    assertStored("key", "");
  }

  @Test
  void opensAnOldDataDirectoryThatContainsATooDeeplyNestedTransaction() throws IOException {
    StoredFormatTest.copy("format-1-deep-txn", directory);

    assertStored("keep", "me");
    assertStored("a", "b");
  }

  @Test
  @FullRun.Heavy
  void theLargestWriteThatCanBeAllowedIsReplicatedAndReplayed() {
    int limit = 32 * 1024 * 1024;
    var count = CompanionClient.range("large").toBuilder().setCountOnly(true).build();
    // Heartbeats wait behind the write.
    var timings = new Timings(Duration.ofSeconds(5), Duration.ofMillis(100));
    try (var cluster = stored().members(3).timings(timings).maxRequestBytes(limit).start();
        var client = CompanionClient.of(cluster.member(1)).within(Duration.ofMinutes(1))) {
      client.put("large", "x".repeat(limit - 100));

      assertThatThrownBy(() -> client.put("large", "x".repeat(limit))).hasMessage(TOO_LARGE);
    }
    try (var cluster = stored().members(3).start();
        var client = CompanionClient.of(cluster.member(2))) {
      assertThat(client.kv().range(count).getCount()).isOne();
    }
  }

  @Test
  void aTinyLimitRefusesClientsButLetsTheClusterStart() {
    try (var cluster = CompanionCluster.builder().maxRequestBytes(1).start();
        var client = CompanionClient.of(cluster.member(0))) {
      assertThatThrownBy(() -> client.put("key", "value")).hasMessage(TOO_LARGE);
    }
  }

  @Test
  @FullRun.Scenarios
  void theRequestSizeLimitDoesNotApplyToCreatingTheBuildersUsers() {
    var builder = CompanionCluster.builder().maxRequestBytes(1024);
    for (int i = 0; i < 20; i++) {
      builder.user("user" + i, "password", "");
    }
    try (var cluster = builder.start();
        var client = CompanionClient.of(cluster.member(0))) {
      var user = client.as("user19", "password");
      user.put("key", "value");

      assertThat(user.get("key")).isEqualTo("value");
      assertThatThrownBy(() -> user.put("key", "x".repeat(1024))).hasMessage(TOO_LARGE);
    }
  }

  @Test
  void aTransactionMayHaveUpToMaxTxnOpsOperations() {
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < 1000; i++) {
      txn.addSuccess(nested(CompanionClient.put("key" + i), 0));
    }
    try (var cluster = CompanionCluster.builder().maxTxnOps(1000).start();
        var client = CompanionClient.of(cluster.member(0))) {
      assertThat(client.kv().txn(txn.build()).getResponsesCount()).isEqualTo(1000);

      txn.addSuccess(nested(CompanionClient.put("one more"), 0));
      assertThatThrownBy(() -> client.kv().txn(txn.build())).hasMessage(TOO_MANY);
    }
  }

  @Test
  void aTransactionThatWouldFillTheHeapOnceParsedIsRefused() {
    var compare = Compare.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    var inner = TxnRequest.newBuilder().addAllCompare(Collections.nCopies(60, compare));
    var middle =
        TxnRequest.newBuilder()
            .addAllSuccess(
                Collections.nCopies(60, RequestOp.newBuilder().setRequestTxn(inner).build()));
    var outer =
        TxnRequest.newBuilder()
            .addAllSuccess(
                Collections.nCopies(60, RequestOp.newBuilder().setRequestTxn(middle).build()));

    try (var cluster = CompanionCluster.builder().maxTxnOps(200).start();
        var client = CompanionClient.of(cluster.member(0))) {
      assertThatThrownBy(() -> client.kv().txn(outer.build())).hasMessage(TOO_MANY);
    }
  }

  @Test
  void limitsOutOfRangeAreRefusedAtOnce() {
    var builder = CompanionCluster.builder();

    assertThatThrownBy(() -> builder.maxRequestBytes(33_554_433))
        .hasMessage("maxRequestBytes must be 1 byte to 32 MiB, but was 33554433 bytes");
    assertThatThrownBy(() -> builder.maxTxnOps(0))
        .hasMessage("maxTxnOps must be at least 1, but was 0");
  }
}
