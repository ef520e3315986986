package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends the transactions of one client that write. Keys are those of the whole store. */
public record WriteSender(Calls calls, Guards guards) {
  private static final Rpc<TxnRequest, TxnResponse> TXN =
      Rpc.write("txn", KVGrpc.getTxnMethod(), TxnResponse::getHeader);
  private static final Rpc<DeleteRangeRequest, DeleteRangeResponse> DELETE =
      Rpc.write("delete", KVGrpc.getDeleteRangeMethod(), DeleteRangeResponse::getHeader);

  /** Returns whether nothing is added to writes, so that a put or a delete needs no transaction. */
  public boolean isPlain() {
    return guards.isEmpty() && !calls.settings().isExactlyOnce();
  }

  /**
   * Sends a transaction.
   *
   * @param operation the name of an exactly-once write in messages
   * @param result gets the response as if nothing had been added
   * @throws IllegalArgumentException if an exactly-once write puts a key among the slots
   */
  public <T> CompletableFuture<T> send(
      String operation, TxnRequest txn, Function<TxnResponse, T> result) {
    if (!calls.settings().isExactlyOnce()) {
      return sendWithoutSlot(txn, result);
    }
    WriteFuture<T> future = new WriteFuture<>(calls, operation, result);
    new ExactlyOnceWrite(this, txn, future).start();
    return future;
  }

  /**
   * Sends deletes at most once, and a single one as such: old versions refuse all transactions when
   * full.
   */
  CompletableFuture<TxnResponse> sendWithoutSpace(TxnRequest txn) {
    Calls once = calls.with(calls.settings().with(call -> call.idempotent(false)));
    if (!guards.isEmpty()
        || txn.getCompareCount() > 0
        || txn.getSuccessCount() != 1
        || !txn.getSuccess(0).hasRequestDeleteRange()) {
      return new WriteSender(once, guards).sendWithoutSlot(txn, Function.identity());
    }
    return once.call(
        DELETE,
        txn.getSuccess(0).getRequestDeleteRange(),
        deleted ->
            TxnResponse.newBuilder()
                .setHeader(deleted.getHeader())
                .setSucceeded(true)
                .addResponses(ResponseOp.newBuilder().setResponseDeleteRange(deleted))
                .build());
  }

  private <T> CompletableFuture<T> sendWithoutSlot(
      TxnRequest txn, Function<TxnResponse, T> result) {
    if (guards.isEmpty()) {
      return calls.call(TXN, txn, result);
    }
    GuardedTxn guarded =
        GuardedTxn.of(guards.compares(), txn, List.of(), calls.writeSettings().maxTxnOps());
    return calls.call(
        TXN,
        guarded.request(),
        response -> result.apply(guarded.withoutGuards(response).orElseThrow(guards::refusal)));
  }
}
