package dev.rondo.etcd.kv;

import static dev.rondo.etcd.kv.Compare.exists;
import static dev.rondo.etcd.kv.Op.get;
import static dev.rondo.etcd.kv.Op.put;
import static dev.rondo.etcd.kv.Op.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.CompactionResponse;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests what each operation declares to the connection: whether the operation may be retried, and
 * whether a member without a leader may answer it.
 */
class KvRetryTest {
  private static final Map<Class<?>, Object> ANSWERS =
      Map.of(
          RangeRequest.class, RangeResponse.getDefaultInstance(),
          PutRequest.class, PutResponse.getDefaultInstance(),
          DeleteRangeRequest.class, DeleteRangeResponse.getDefaultInstance(),
          TxnRequest.class, TxnResponse.newBuilder().setSucceeded(true).build(),
          CompactionRequest.class, CompactionResponse.getDefaultInstance());

  private static final Op LOCAL_GET = get(KeyRange.key("k"), get -> get.serializable());

  static Stream<Arguments> operations() {
    return Stream.of(
        operation("get", kv -> kv.get("k"), Rpc.Idempotency.READ, true),
        operation("get", kv -> kv.get(KeyRange.all()), Rpc.Idempotency.READ, true),
        operation(
            "get",
            kv -> kv.get(KeyRange.all(), o -> o.serializable()),
            Rpc.Idempotency.READ,
            false),
        operation("scan", kv -> kv.scan(KeyRange.all()), Rpc.Idempotency.READ, true),
        operation("put", kv -> kv.put("k", "v"), Rpc.Idempotency.WRITE, true),
        operation("delete", kv -> kv.delete("k"), Rpc.Idempotency.WRITE, true),
        operation("compact", kv -> kv.compact(Revision.of(2)), Rpc.Idempotency.WRITE, true),
        operation("putIfAbsent", kv -> kv.putIfAbsent("k", "v"), Rpc.Idempotency.WRITE, true),
        operation(
            "compareAndSet", kv -> kv.compareAndSet("k", "a", "b"), Rpc.Idempotency.WRITE, true),
        txnOperation(Txn.of(get("k")), Rpc.Idempotency.READ, true),
        txnOperation(Txn.when(exists("k")), Rpc.Idempotency.READ, true),
        txnOperation(Txn.of(LOCAL_GET).orElse(LOCAL_GET), Rpc.Idempotency.READ, false),
        txnOperation(Txn.of(LOCAL_GET).orElse(get("k")), Rpc.Idempotency.READ, true),
        txnOperation(Txn.of(txn(Txn.of(get("k")))), Rpc.Idempotency.READ, true),
        txnOperation(Txn.of(txn(Txn.of(LOCAL_GET))), Rpc.Idempotency.READ, true),
        txnOperation(Txn.of(get("k"), put("k", "v")), Rpc.Idempotency.WRITE, true),
        txnOperation(Txn.of(get("k")).orElse(Op.delete("k")), Rpc.Idempotency.WRITE, true),
        txnOperation(
            Txn.of(txn(Txn.of(get("k")).orElse(put("k", "v")))), Rpc.Idempotency.WRITE, true));
  }

  private static Arguments txnOperation(
      Txn txn, Rpc.Idempotency idempotency, boolean requiresLeader) {
    return operation("txn", kv -> kv.txn(txn), idempotency, requiresLeader);
  }

  private static Arguments operation(
      String name,
      Consumer<KvClient> operation,
      Rpc.Idempotency idempotency,
      boolean requiresLeader) {
    return arguments(name, operation, idempotency, requiresLeader);
  }

  @ParameterizedTest(name = "{0} {2} {3}")
  @MethodSource("operations")
  void eachOperationDeclaresItsIdempotencyAndLeaderRequirement(
      String name,
      Consumer<KvClient> operation,
      Rpc.Idempotency idempotency,
      boolean requiresLeader) {
    var calls = new FakeKvCalls(request -> ANSWERS.get(request.getClass()));

    operation.accept(new KvClient(calls, Namespace.ROOT, Guards.NONE));

    assertThat(calls.called).hasSize(1);
    Rpc<?, ?> rpc = calls.called.get(0);
    assertThat(rpc.operation()).isEqualTo(name);
    assertThat(rpc.kind()).isEqualTo(idempotency);
    assertThat(rpc.has(Rpc.Trait.LEADER)).isEqualTo(requiresLeader);
    assertThat(rpc.has(Rpc.Trait.LEARNERS)).isEqualTo(name.equals("get") && !requiresLeader);
  }
}
