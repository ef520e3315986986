package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.kv.write.WriteSender;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.kv.PutResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends jetcd's writes exactly once. Safe for use by many threads. */
final class ExactlyOnceTxns {
  private static final Logger log = LoggerFactory.getLogger(Client.class);

  private final JetcdCalls calls;
  private final WriteSender sender;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  ExactlyOnceTxns(JetcdCalls calls) {
    this.calls = calls;
    this.sender = new WriteSender(calls.direct(), Guards.NONE);
  }

  boolean isOn() {
    return !sender.isPlain();
  }

  CompletableFuture<PutResponse> put(PutRequest put, ByteSequence namespace) {
    return single(
        "put",
        RequestOp.newBuilder().setRequestPut(put),
        txn ->
            new PutResponse(
                txn.getResponses(0).getResponsePut().toBuilder().setHeader(txn.getHeader()).build(),
                namespace));
  }

  CompletableFuture<DeleteResponse> delete(DeleteRangeRequest delete, ByteSequence namespace) {
    return single(
        "delete",
        RequestOp.newBuilder().setRequestDeleteRange(delete),
        txn ->
            new DeleteResponse(
                txn.getResponses(0).getResponseDeleteRange().toBuilder()
                    .setHeader(txn.getHeader())
                    .build(),
                namespace));
  }

  private <T> CompletableFuture<T> single(
      String operation, RequestOp.Builder op, Function<TxnResponse, T> result) {
    return calls.start(
        () -> send(operation, TxnRequest.newBuilder().addSuccess(op).build(), result));
  }

  /**
   * Sends a transaction.
   *
   * @param plain sends it if it has no room for a slot, since the program cannot choose that itself
   */
  <T> CompletableFuture<T> txn(
      TxnRequest txn, Function<TxnResponse, T> result, Supplier<CompletableFuture<T>> plain) {
    return calls.start(
        () -> {
          CompletableFuture<T> sent = send("txn", txn, result);
          return Operations.chain(
              "txn", sent, (response, failure) -> hasNoRoom(failure) ? plain.get() : sent);
        });
  }

  private boolean hasNoRoom(@Nullable Throwable failure) {
    boolean isFull =
        failure instanceof EtcdException known
            && known.code() == Code.TOO_MANY_OPS
            && known.outcome() == WriteOutcome.NOT_APPLIED;
    if (isFull && !hasWarned.getAndSet(true)) {
      log.warn("transactions that have no room for a slot are sent without exactlyOnce");
    }
    return isFull;
  }

  private <T> CompletableFuture<T> send(
      String operation, TxnRequest txn, Function<TxnResponse, T> result) {
    return sender.send(
        operation,
        Messages.as(dev.rondo.etcd.wire.TxnRequest.parser(), txn),
        response -> result.apply(Messages.as(TxnResponse.parser(), response)));
  }
}
