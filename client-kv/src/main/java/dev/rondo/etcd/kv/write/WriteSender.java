package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Calls.Route;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RequestOp;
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
  /** Sends one particular write without a slot, through the given sender. */
  private interface PlainWrite extends Function<WriteSender, CompletableFuture<TxnResponse>> {}

  /**
   * Returns true if writes need neither guards nor a slot, so that a put or delete can be sent
   * without a transaction.
   */
  public boolean isPlain() {
    return guards.isEmpty() && !mayNeedSlot(calls);
  }

  /** Returns whether writes are exactly-once, by the application's choice or because of a proxy. */
  public static boolean needsSlot(Calls calls) {
    CallSettings settings = calls.settings();
    return settings.isExactlyOnce()
        || (settings.needsSlotBehindProxy() && calls.route() == Route.PROXY);
  }

  /**
   * Returns whether a write that starts now may {@linkplain #needsSlot need a slot}. Before the
   * client is connected, it cannot rule out a proxy.
   */
  public static boolean mayNeedSlot(Calls calls) {
    CallSettings settings = calls.settings();
    return settings.isExactlyOnce()
        || (settings.needsSlotBehindProxy() && calls.route() != Route.DIRECT);
  }

  /**
   * Returns the RPC for a write without a slot. If the write would need a slot behind a proxy, the
   * RPC is never sent through a proxy, even if the client connects to one in the meantime.
   */
  public static <Q, R> Rpc<Q, R> withoutSlot(Rpc<Q, R> rpc, Calls calls) {
    return calls.settings().needsSlotBehindProxy() ? rpc.directOnly() : rpc;
  }

  /** Returns a sender with the same guards that uses {@code other}. */
  public WriteSender over(Calls other) {
    return other.equals(calls) ? this : new WriteSender(other, guards);
  }

  /** Sends a put. Wraps it in a transaction if it needs guards or a slot. */
  public <T> CompletableFuture<T> put(PutRequest put, Function<PutResponse, T> result) {
    if (isPlain()) {
      return call(Rpcs.Kv.PUT, put, result);
    }
    return sendSingle(
        Rpcs.Kv.PUT.operation(),
        RequestOp.newBuilder().setRequestPut(put),
        step -> step.call(Rpcs.Kv.PUT, put, TxnResults::of),
        response -> result.apply(TxnResults.put(response, 0)));
  }

  /** Sends a delete. Wraps it in a transaction if it needs guards or a slot. */
  public <T> CompletableFuture<T> delete(
      DeleteRangeRequest delete, Function<DeleteRangeResponse, T> result) {
    if (isPlain()) {
      return call(Rpcs.Kv.DELETE, delete, result);
    }
    return sendSingle(
        Rpcs.Kv.DELETE.operation(),
        RequestOp.newBuilder().setRequestDeleteRange(delete),
        step -> step.call(Rpcs.Kv.DELETE, delete, TxnResults::of),
        response -> result.apply(TxnResults.delete(response, 0)));
  }

  private <Q, R, T> CompletableFuture<T> call(Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    return calls.call(withoutSlot(rpc, calls), request, result);
  }

  private <T> CompletableFuture<T> sendSingle(
      String operation, RequestOp.Builder op, PlainWrite alone, Function<TxnResponse, T> result) {
    TxnRequest txn = TxnRequest.newBuilder().addSuccess(op).build();
    return guards.isEmpty() && !needsSlot(calls)
        ? sendOnceConnected(operation, txn, alone, result)
        : send(operation, txn, result);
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
    LockGuard lock = guards.lock();
    if (lock != null) {
      return calls.observe(
          operation,
          steps -> {
            WriteOperation<T> caller = new WriteOperation<>(steps, operation, result);
            new LockedWrite(caller, guards, lock, txn).start();
            return caller;
          });
    }
    if (needsSlot(calls)) {
      return calls.observe(operation, steps -> over(steps).sendWithSlot(operation, txn, result));
    }
    if (mayNeedSlot(calls)) {
      PlainWrite plain = step -> step.sendWithoutSlot(operation, txn, Function.identity());
      return sendOnceConnected(operation, txn, plain, result);
    }
    return calls.observe(operation, steps -> over(steps).sendWithoutSlot(operation, txn, result));
  }

  /**
   * Sends a write for which the client has no connection yet. The write waits without a slot. If
   * the connection turns out to lead through a proxy, the picker drops the unsent request, and the
   * write starts again with a slot.
   */
  private <T> CompletableFuture<T> sendOnceConnected(
      String operation, TxnRequest txn, PlainWrite plain, Function<TxnResponse, T> result) {
    return calls.observe(
        operation,
        steps -> {
          WriteOperation<T> caller = new WriteOperation<>(steps, operation, result);
          if (caller.begin()) {
            caller.then(
                caller.send(step -> plain.apply(over(step))),
                response -> caller.succeed(() -> response),
                failure -> {
                  if (wasDroppedForProxy(failure)) {
                    caller.finishWith(
                        step -> over(step).sendWithSlot(operation, txn, Function.identity()));
                  } else {
                    caller.fail(failure);
                  }
                });
          }
          return caller;
        });
  }

  private boolean wasDroppedForProxy(Throwable failure) {
    return failure instanceof EtcdException known
        && known.code() == Code.CANCELLED
        && known.outcome() == WriteOutcome.NOT_APPLIED
        && needsSlot(calls);
  }

  private <T> CompletableFuture<T> sendWithSlot(
      String operation, TxnRequest txn, Function<TxnResponse, T> result) {
    WriteOperation<T> future = new WriteOperation<>(calls, operation, result);
    new ExactlyOnceWrite(new WriteSender(calls, guardsFor(txn)), txn, future).start();
    return future;
  }

  /**
   * Returns the guards for {@code txn}. For a single put with {@code prevKv}, adds a comparison of
   * its key that is always true. Such a put needs read permission for the key, but inside a
   * transaction, older etcd versions check that permission only if the key is also compared.
   */
  private Guards guardsFor(TxnRequest txn) {
    if (!isSingle(txn) || !txn.getSuccess(0).getRequestPut().getPrevKv()) {
      return guards;
    }
    Compare always =
        CheckedGets.alwaysTrue(txn.getSuccess(0).getRequestPut().getKey(), ByteString.EMPTY);
    return new Guards(guards.and(List.of(always)).compares(), guards.hasFailed(), null);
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
    Calls once =
        calls.with(calls.settings().with(call -> call.idempotent(false).exactlyOnce(false)));
    if (!guards.isEmpty() || !isSingle(txn) || !txn.getSuccess(0).hasRequestDeleteRange()) {
      return over(once).sendWithoutSlot(operation, txn, Function.identity());
    }
    return once.call(Rpcs.Kv.DELETE, txn.getSuccess(0).getRequestDeleteRange(), TxnResults::of);
  }

  private <T> CompletableFuture<T> sendWithoutSlot(
      String operation, TxnRequest txn, Function<TxnResponse, T> result) {
    List<Compare> conditions = guards.isEmpty() ? List.of() : guardsFor(txn).compares();
    GuardedTxn guarded = GuardedTxn.of(conditions, txn, List.of(), calls);
    if (guarded.gets().hasOutgrown(calls.writeSettings().maxTxnOps())) {
      return CompletableFuture.failedFuture(CheckedGets.noRoom(operation));
    }
    var rpc = guarded.examined(withoutSlot(Rpcs.Kv.TXN.named(operation), calls));
    Function<TxnResponse, TxnResponse> withoutGuards =
        response -> guarded.withoutGuards(response).orElseThrow(() -> guards.refusal(operation));
    NestedOperations nested = new NestedOperations(txn, guarded);
    if (nested.needNoExtraCalls()) {
      return calls.call(rpc, guarded.request(), withoutGuards.andThen(result));
    }
    WriteOperation<T> future = new WriteOperation<>(calls, operation, result);
    new GuardedWrite(future, nested, step -> step.call(rpc, guarded.request(), withoutGuards))
        .start();
    return future;
  }
}
