package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends the puts, deletes and writing transactions of one client. It adds the client's guards, and
 * a slot if the write is exactly-once. Keys must already include the namespace prefix.
 */
public record WriteSender(Calls calls, Guards guards) {
  /**
   * Returns true if writes need neither guards nor a slot, so that a put or delete can be sent
   * without a transaction.
   */
  public boolean isPlain() {
    return guards.isEmpty() && !calls.settings().isExactlyOnce();
  }

  /** Returns a sender with the same guards that uses {@code other}. */
  public WriteSender over(Calls other) {
    return other.equals(calls) ? this : new WriteSender(other, guards);
  }

  /** Sends a put. Wraps it in a transaction if it needs guards or a slot. */
  public <T> CompletableFuture<T> put(PutRequest put, Function<PutResponse, T> result) {
    if (isPlain()) {
      return calls.call(Rpcs.Kv.PUT, put, result);
    }
    return send(
        Rpcs.Kv.PUT.operation(),
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build(),
        response -> result.apply(TxnResults.put(response, 0)));
  }

  /** Sends a delete. Wraps it in a transaction if it needs guards or a slot. */
  public <T> CompletableFuture<T> delete(
      DeleteRangeRequest delete, Function<DeleteRangeResponse, T> result) {
    if (isPlain()) {
      return calls.call(Rpcs.Kv.DELETE, delete, result);
    }
    return send(
        Rpcs.Kv.DELETE.operation(),
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete))
            .build(),
        response -> result.apply(TxnResults.delete(response, 0)));
  }

  /**
   * Sends a transaction.
   *
   * @param operation the name of the method that the application has called, for error messages
   * @param result converts the response, from which the parts for guards and the slot have been
   *     removed
   * @throws IllegalArgumentException if an exactly-once write puts a key under the slot prefix
   */
  public <T> CompletableFuture<T> send(
      String operation, TxnRequest txn, Function<TxnResponse, T> result) {
    return calls.observe(
        operation, steps -> new WriteSender(steps, guardsFor(txn)).start(operation, txn, result));
  }

  private <T> CompletableFuture<T> start(
      String operation, TxnRequest txn, Function<TxnResponse, T> result) {
    if (!calls.settings().isExactlyOnce()) {
      return sendWithoutSlot(operation, txn, result);
    }
    WriteOperation<T> future = new WriteOperation<>(calls, operation, result);
    new ExactlyOnceWrite(this, txn, future).start();
    return future;
  }

  /**
   * Returns the guards for {@code txn}. For a single put with {@code prevKv}, adds a comparison of
   * its key that is always true. Such a put needs read permission for the key, but inside a
   * transaction, older etcd versions check that permission only if the key is also compared.
   */
  private Guards guardsFor(TxnRequest txn) {
    if (isPlain() || !isSingle(txn) || !txn.getSuccess(0).getRequestPut().getPrevKv()) {
      return guards;
    }
    Compare always =
        Compare.newBuilder()
            .setKey(txn.getSuccess(0).getRequestPut().getKey())
            .setResult(Compare.CompareResult.GREATER)
            .setVersion(-1)
            .build();
    return new Guards(guards.and(List.of(always)).compares(), guards.hasFailed());
  }

  private static boolean isSingle(TxnRequest txn) {
    return txn.getCompareCount() == 0 && txn.getSuccessCount() == 1;
  }

  /**
   * Sends deletes without a slot, for when etcd is out of space. They are not retried after an
   * unknown outcome, even with the setting {@code idempotent}. A single delete without guards is
   * sent as a plain delete request, because old etcd versions reject all transactions when they are
   * out of space.
   */
  CompletableFuture<TxnResponse> sendDeletesWhenOutOfSpace(String operation, TxnRequest txn) {
    Calls once = calls.with(calls.settings().with(call -> call.idempotent(false)));
    if (!guards.isEmpty() || !isSingle(txn) || !txn.getSuccess(0).hasRequestDeleteRange()) {
      return over(once).sendWithoutSlot(operation, txn, Function.identity());
    }
    return once.call(
        Rpcs.Kv.DELETE,
        txn.getSuccess(0).getRequestDeleteRange(),
        deleted ->
            TxnResponse.newBuilder()
                .setHeader(deleted.getHeader())
                .setSucceeded(true)
                .addResponses(ResponseOp.newBuilder().setResponseDeleteRange(deleted))
                .build());
  }

  private <T> CompletableFuture<T> sendWithoutSlot(
      String operation, TxnRequest txn, Function<TxnResponse, T> result) {
    var rpc = Rpcs.Kv.TXN.named(operation);
    if (guards.isEmpty()) {
      return calls.call(rpc, txn, result);
    }
    GuardedTxn guarded =
        GuardedTxn.of(guards.compares(), txn, List.of(), calls.writeSettings().maxTxnOps());
    Function<TxnResponse, TxnResponse> withoutGuards =
        response -> guarded.withoutGuards(response).orElseThrow(() -> guards.refusal(operation));
    NestedOperations nested = new NestedOperations(txn, guarded.form());
    if (nested.needNoExtraCalls()) {
      return calls.call(rpc, guarded.request(), withoutGuards.andThen(result));
    }
    WriteOperation<T> future = new WriteOperation<>(calls, operation, result);
    new GuardedWrite(future, nested, step -> step.call(rpc, guarded.request(), withoutGuards))
        .start();
    return future;
  }
}
