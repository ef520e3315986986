package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends the transactions of one client that write. Keys are those of the whole store. */
public record WriteSender(Calls calls, Guards guards) {
  private static final Rpc<TxnRequest, TxnResponse> TXN =
      Rpc.write("txn", KVGrpc.getTxnMethod(), TxnResponse::getHeader);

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
    SlotGap gap = new SlotGap(calls.writeSettings().slots());
    TxnRequest cut = gap.cut(txn);
    WriteFuture<T> future =
        new WriteFuture<>(calls, operation, response -> result.apply(gap.join(txn, response)));
    if (future.begin()) {
      new ExactlyOnceWrite(this, cut, future).start();
    }
    return future;
  }

  <T> CompletableFuture<T> sendWithoutSlot(TxnRequest txn, Function<TxnResponse, T> result) {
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
