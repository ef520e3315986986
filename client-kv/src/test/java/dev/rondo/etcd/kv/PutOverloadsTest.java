package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that all {@code put} overloads send the same request, and that calls to them are not
 * ambiguous for the compiler.
 */
class PutOverloadsTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Bytes VALUE = Bytes.utf8("7");
  private static final LeaseId LEASE = LeaseId.of(77);
  private static final PutRequest PLAIN =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("k"))
          .setValue(ByteString.copyFromUtf8("7"))
          .build();
  private static final PutRequest LEASED = PLAIN.toBuilder().setLease(77).build();

  @AutoClose private final KvServer server = new KvServer();
  private final KvClient kv = server.kv;

  @BeforeEach
  void acceptTransactions() {
    server.script.on(KVGrpc.getTxnMethod(), (request, call) -> call.reply(success(request)));
  }

  @Test
  void theBlockingClientTakesBytesOrACodec() {
    kv.put("k", VALUE);
    kv.put("k", 7L, Codec.int64());
    kv.put(KEY, 7L, Codec.int64());
    kv.put("k", VALUE, put -> put.lease(LEASE));
    kv.put("k", 7L, Codec.int64(), put -> put.lease(LEASE));
    kv.put(KEY, 7L, Codec.int64(), put -> put.lease(LEASE));

    assertThat(puts()).containsExactly(PLAIN, PLAIN, PLAIN, LEASED, LEASED, LEASED);
  }

  @Test
  void theAsynchronousClientTakesBytesOrACodec() {
    kv.async().put("k", VALUE).join();
    kv.async().put("k", 7L, Codec.int64()).join();
    kv.async().put(KEY, 7L, Codec.int64()).join();
    kv.async().put("k", VALUE, put -> put.lease(LEASE)).join();
    kv.async().put("k", 7L, Codec.int64(), put -> put.lease(LEASE)).join();
    kv.async().put(KEY, 7L, Codec.int64(), put -> put.lease(LEASE)).join();

    assertThat(puts()).containsExactly(PLAIN, PLAIN, PLAIN, LEASED, LEASED, LEASED);
  }

  @Test
  void anOperationTakesBytesOrACodec() {
    kv.txn(Txn.of(Op.put("k", VALUE)));
    kv.txn(Txn.of(Op.put("k", 7L, Codec.int64())));
    kv.txn(Txn.of(Op.put(KEY, 7L, Codec.int64())));
    kv.txn(Txn.of(Op.put("k", VALUE, put -> put.lease(LEASE))));
    kv.txn(Txn.of(Op.put("k", 7L, Codec.int64(), put -> put.lease(LEASE))));
    kv.txn(Txn.of(Op.put(KEY, 7L, Codec.int64(), put -> put.lease(LEASE))));

    assertThat(putsInTransactions()).containsExactly(PLAIN, PLAIN, PLAIN, LEASED, LEASED, LEASED);
  }

  @Test
  void aTransactionTakesBytesOrACodec() {
    commit(tx -> tx.put("k", VALUE));
    commit(tx -> tx.put("k", 7L, Codec.int64()));
    commit(tx -> tx.put(KEY, 7L, Codec.int64()));
    commit(tx -> tx.put("k", VALUE, LEASE));
    commit(tx -> tx.put("k", 7L, Codec.int64(), LEASE));
    commit(tx -> tx.put(KEY, 7L, Codec.int64(), LEASE));

    assertThat(putsInTransactions()).containsExactly(PLAIN, PLAIN, PLAIN, LEASED, LEASED, LEASED);
  }

  @Test
  void optionsAreNeverTakenForACodec() {
    Consumer<PutOptions> constant = put -> put.lease(LEASE);

    kv.put("k", "7", put -> put.lease(LEASE));
    kv.put("k", "7", (PutOptions put) -> put.lease(LEASE));
    kv.put("k", "7", PutOverloadsTest::attach);
    kv.put("k", "7", constant);
    kv.put(KEY, VALUE, put -> put.lease(LEASE));
    kv.put(KEY, VALUE, PutOverloadsTest::attach);
    kv.async().put("k", "7", put -> put.lease(LEASE)).join();
    kv.async().put(KEY, VALUE, constant).join();

    assertThat(puts()).hasSize(8).containsOnly(LEASED);
  }

  @Test
  void aCodecOfTextOrBytesIsNeverTakenForOptions() {
    kv.put("k", "7", Codec.utf8());
    kv.put(KEY, VALUE, Codec.of(bytes -> bytes, bytes -> bytes));

    assertThat(puts()).containsExactly(PLAIN, PLAIN);
  }

  @Test
  void methodReferencesFindTheirOverload() {
    BiFunction<String, String, CompletableFuture<PutResult>> async = kv.async()::put;
    Unbound<String> ofText = KvClient::put;
    Unbound<Bytes> ofBytes = KvClient::put;

    Map.of("k", "7").forEach(kv::put);
    Map.of(KEY, VALUE).forEach(kv::put);
    Map.of("k", VALUE).forEach(kv::put);
    async.apply("k", "7").join();
    ofText.put(kv, "k", "7");
    ofBytes.put(kv, KEY, VALUE);
    CompletableFuture.completedFuture("k")
        .thenCombine(CompletableFuture.completedFuture("7"), kv::put)
        .join();

    assertThat(puts()).hasSize(7).containsOnly(PLAIN);
  }

  @Test
  void methodReferencesFindTheirOverloadInTransactions() {
    BiFunction<String, String, Op> ofText = Op::put;
    BiFunction<Bytes, Bytes, Op> ofBytes = Op::put;

    kv.txn(Txn.of(ofText.apply("k", "7")));
    kv.txn(Txn.of(ofBytes.apply(KEY, VALUE)));
    commit(tx -> Map.of("k", "7").forEach(tx::put));
    commit(tx -> Map.of(KEY, VALUE).forEach(tx::put));

    assertThat(putsInTransactions()).hasSize(4).containsOnly(PLAIN);
  }

  @Test
  void theResultsOfGenericMethodsFindTheirOverload() {
    kv.put("k", Optional.of(7).map(String::valueOf).orElseThrow());
    kv.put("k", Stream.of("7").collect(Collectors.joining()));
    kv.put("k", Objects.requireNonNullElseGet("7", () -> "8"));

    assertThat(puts()).hasSize(3).containsOnly(PLAIN);
  }

  @Test
  void theKotlinAliasesBuildTheSameTransaction() {
    Compare.Relation less = Compare.Relation.LESS;

    Txn txn =
        Txn.ifAll(
            Compare.version("k").hasRelation(less, 3), Compare.value("k").hasRelation(less, VALUE));

    assertThat(txn)
        .isEqualTo(
            Txn.when(Compare.version("k").isLessThan(3), Compare.value("k").isLessThan(VALUE)));
  }

  private interface Unbound<T> {
    PutResult put(KvClient kv, T key, T value);
  }

  private static void attach(PutOptions put) {
    put.lease(LEASE);
  }

  private void commit(Consumer<Transaction> writes) {
    kv.transact(
        tx -> {
          writes.accept(tx);
          return true;
        });
  }

  private static TxnResponse success(TxnRequest request) {
    var response = TxnResponse.newBuilder().setHeader(Samples.WIRE_HEADER).setSucceeded(true);
    request.getSuccessList().forEach(put -> response.addResponsesBuilder().getResponsePutBuilder());
    return response.build();
  }

  private List<PutRequest> puts() {
    return server.script.received(KVGrpc.getPutMethod());
  }

  private List<PutRequest> putsInTransactions() {
    return server.script.received(KVGrpc.getTxnMethod()).stream()
        .flatMap(txn -> txn.getSuccessList().stream())
        .map(RequestOp::getRequestPut)
        .toList();
  }
}
