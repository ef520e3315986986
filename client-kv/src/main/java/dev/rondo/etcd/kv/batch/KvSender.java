package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.kv.write.ExpiringWrite;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.kv.write.TtlLeases;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends the gets and writes of one {@code KvClient}. Calls that may be batched go to the {@link
 * Batcher}. All other calls are sent as normal requests. Keys must already include the namespace
 * prefix. Thread-safe.
 */
public final class KvSender {
  /**
   * The maximum size of a call that is batched. A larger call would delay the other calls in its
   * batch, and would gain little from batching.
   */
  private static final int MAX_CALL_BYTES = 32 * 1024;

  private final Calls calls;
  private final WriteSender writes;
  private final @Nullable Batcher getBatcher; // null if gets are not batched
  private final @Nullable Batcher batcher; // for writes; null if they are not batched

  public KvSender(Calls calls, Guards guards) {
    this.calls = calls;
    this.writes = new WriteSender(calls, guards);
    this.batcher = calls.settings().isBatching() ? Batcher.of(calls) : null;
    this.getBatcher =
        calls.settings().hasDefaultBatching() && !calls.mayHaveInterceptors()
            ? Batcher.of(calls)
            : batcher;
  }

  /**
   * Sends a get. A serializable get is never batched, because learners and the cache of {@code etcd
   * grpc-proxy} can answer such a get, but cannot answer a transaction.
   */
  public <T> CompletableFuture<T> get(RangeRequest get, Function<RangeResponse, T> result) {
    if (get.getSerializable()) {
      return calls.call(Rpcs.Kv.LOCAL_GET, get, result);
    }
    if (getBatcher == null || !get.getRangeEnd().isEmpty()) {
      return calls.call(Rpcs.Kv.GET, get, result);
    }
    if (shouldBatchGets(getBatcher)) {
      return send(getBatcher, KeyRequest.get(get, result));
    }
    Runnable onResponse = getBatcher.times().start(1);
    return calls.call(
        Rpcs.Kv.GET,
        get,
        response -> {
          onResponse.run();
          return result.apply(response);
        });
  }

  private boolean shouldBatchGets(Batcher queues) {
    return (calls.settings().isBatching() || queues.times().worthwhileWait() > 0)
        && calls.areReadTxnsSafe()
        && calls.areVersionsKnown()
        && !queues.areGetsSuspended();
  }

  public <T> CompletableFuture<T> put(PutRequest put, Function<PutResponse, T> result) {
    return batcher == null ? writes.put(put, result) : send(batcher, KeyRequest.put(put, result));
  }

  /**
   * Sends a put. If a lease has to be granted for the put's {@code ttl} option, neither the grant
   * nor the put is batched.
   */
  public <T> CompletableFuture<T> put(
      PutRequest put, TtlLeases leases, Function<PutResponse, T> result) {
    return leases.isEmpty() ? put(put, result) : ExpiringWrite.put(writes, put, leases, result);
  }

  public <T> CompletableFuture<T> delete(
      DeleteRangeRequest delete, Function<DeleteRangeResponse, T> result) {
    return batcher == null
        ? writes.delete(delete, result)
        : send(batcher, KeyRequest.delete(delete, result));
  }

  /** Sends a transaction that writes; see {@link WriteSender#send}. */
  public <T> CompletableFuture<T> txn(
      String operation, TxnRequest txn, Function<TxnResponse, T> result) {
    return batcher != null && KeyRequest.isConditionalWrite(txn)
        ? send(batcher, KeyRequest.conditional(operation, txn, result))
        : writes.send(operation, txn, result);
  }

  /**
   * Sends a transaction that writes. If leases have to be granted for puts with the {@code ttl}
   * option, the transaction is not batched.
   */
  public <T> CompletableFuture<T> txn(
      String operation, TxnRequest txn, TtlLeases leases, Function<TxnResponse, T> result) {
    return leases.isEmpty()
        ? txn(operation, txn, result)
        : ExpiringWrite.txn(writes, operation, txn, leases, result);
  }

  private <T> CompletableFuture<T> send(Batcher queues, KeyRequest<T> request) {
    if (!request.isBatchable(writes) || request.bytes() > MAX_CALL_BYTES) {
      return request.alone().apply(writes);
    }
    Runnable onEnd;
    try {
      onEnd = calls.begin(request.operation());
    } catch (EtcdException closed) {
      return request.alone().apply(writes); // fails with the usual error for a closed client
    }
    return calls.observe(
        request.operation(),
        steps -> {
          var call = new BatchedCall<>(writes.over(steps), request, onEnd);
          queues.add(BatchKind.of(writes, request), call);
          return call;
        });
  }
}
