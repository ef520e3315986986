package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.kv.batch.KvSender;
import dev.rondo.etcd.kv.write.Guards;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts jetcd's key-value requests to Rondo's message classes, and sends them through Rondo's
 * {@link KvSender}. Exactly-once writes, batching and the protection of gets in transactions work
 * only with those classes. Thread-safe.
 */
final class ConvertedKv {
  private static final Logger log = LoggerFactory.getLogger(Client.class);

  private final JetcdCalls calls;
  private final KvSender sender;
  private final AtomicBoolean hasWarned;

  /**
   * Creates a sender.
   *
   * @param hasWarned whether the jetcd client has already logged that a transaction was too large
   *     for the exactly-once guarantee
   */
  ConvertedKv(JetcdCalls calls, AtomicBoolean hasWarned) {
    this.calls = calls;
    this.sender = new KvSender(calls.direct(), Guards.NONE);
    this.hasWarned = hasWarned;
  }

  <T> CompletableFuture<T> get(RangeRequest get, Function<RangeResponse, T> result) {
    return calls.start(
        () ->
            sender.get(
                Messages.as(dev.rondo.etcd.wire.RangeRequest.parser(), get),
                response -> result.apply(Messages.as(RangeResponse.parser(), response))));
  }

  <T> CompletableFuture<T> put(PutRequest put, Function<PutResponse, T> result) {
    return calls.start(
        () ->
            sender.put(
                Messages.as(dev.rondo.etcd.wire.PutRequest.parser(), put),
                response -> result.apply(Messages.as(PutResponse.parser(), response))));
  }

  <T> CompletableFuture<T> delete(
      DeleteRangeRequest delete, Function<DeleteRangeResponse, T> result) {
    return calls.start(
        () ->
            sender.delete(
                Messages.as(dev.rondo.etcd.wire.DeleteRangeRequest.parser(), delete),
                response -> result.apply(Messages.as(DeleteRangeResponse.parser(), response))));
  }

  /**
   * Sends a transaction. An exactly-once write also updates a helper key (a slot), which may push
   * the transaction over etcd's limit on operations. jetcd's API cannot turn exactly-once off for
   * one call, so if the application has turned it on, this method falls back to a plain write. It
   * does not if the write is exactly-once only because of a proxy.
   */
  <T> CompletableFuture<T> txn(TxnRequest txn, Function<TxnResponse, T> result) {
    if (!calls.direct().settings().isExactlyOnce()) {
      return calls.start(() -> send(sender, txn, result));
    }
    return calls.start(
        () -> {
          CompletableFuture<T> sent = send(sender, txn, result);
          return Operations.chain(
              "txn",
              sent,
              (response, failure) -> hasNoRoom(failure) ? send(plainSender(), txn, result) : sent);
        });
  }

  private KvSender plainSender() {
    return new KvSender(calls.with(call -> call.exactlyOnce(false)).direct(), Guards.NONE);
  }

  private boolean hasNoRoom(@Nullable Throwable failure) {
    boolean isFull =
        failure instanceof EtcdException known
            && known.code() == Code.TOO_MANY_OPS
            && known.outcome() == WriteOutcome.NOT_APPLIED;
    if (isFull && !hasWarned.getAndSet(true)) {
      log.warn(
          "a transaction has too many operations to add the write that exactlyOnce needs, so it is"
              + " sent without the exactly-once guarantee. Make the transaction smaller");
    }
    return isFull;
  }

  private static <T> CompletableFuture<T> send(
      KvSender sender, TxnRequest txn, Function<TxnResponse, T> result) {
    return sender.txn(
        "txn",
        Messages.as(dev.rondo.etcd.wire.TxnRequest.parser(), txn),
        response -> result.apply(Messages.as(TxnResponse.parser(), response)));
  }
}
