package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.jetcd.call.WatchBarrier;
import dev.rondo.etcd.kv.write.WriteSender;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.kv.CompactResponse;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.TxnImpl;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.TxnOption;
import io.etcd.jetcd.support.Requests;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Implements jetcd's {@link KV} client.
 *
 * <p>Ordinary calls send and receive jetcd's protobuf messages directly. They therefore need no
 * conversion, and bypass the checks with which Rondo's {@code KvClient} would reject some requests.
 * Batched calls, exactly-once writes and transactions that write go through {@link ConvertedKv}.
 */
final class BridgedKv implements KV {
  private static final Rpc<RangeRequest, io.etcd.jetcd.api.RangeResponse> GET =
      Messages.examined(
          dev.rondo.etcd.wire.RangeRequest.parser(),
          Rpcs.Kv.GET.withMessages(
              KVGrpc.getRangeMethod(), response -> Messages.toWire(response.getHeader())));
  private static final Rpc<RangeRequest, io.etcd.jetcd.api.RangeResponse> LOCAL_GET =
      Messages.examined(
          dev.rondo.etcd.wire.RangeRequest.parser(),
          Rpcs.Kv.LOCAL_GET.withMessages(
              KVGrpc.getRangeMethod(), response -> Messages.toWire(response.getHeader())));
  private static final Rpc<PutRequest, io.etcd.jetcd.api.PutResponse> PUT =
      Messages.examined(
          dev.rondo.etcd.wire.PutRequest.parser(),
          Rpcs.Kv.PUT.withMessages(
              KVGrpc.getPutMethod(), response -> Messages.toWire(response.getHeader())));
  private static final Rpc<DeleteRangeRequest, io.etcd.jetcd.api.DeleteRangeResponse> DELETE =
      Messages.examined(
          dev.rondo.etcd.wire.DeleteRangeRequest.parser(),
          Rpcs.Kv.DELETE.withMessages(
              KVGrpc.getDeleteRangeMethod(), response -> Messages.toWire(response.getHeader())));
  private static final Rpc<TxnRequest, io.etcd.jetcd.api.TxnResponse> READ_TXN =
      Messages.examined(
          dev.rondo.etcd.wire.TxnRequest.parser(),
          Rpcs.Kv.READ_TXN.withMessages(
              KVGrpc.getTxnMethod(), response -> Messages.toWire(response.getHeader())));

  private final JetcdCalls calls;

  /**
   * Makes serializable reads, which bypass the watch barrier. They work without a leader, so they
   * must not wait for the creation of a watch, which needs one.
   */
  private final JetcdCalls localReads;

  private final JetcdCalls idempotent;
  private final ConvertedKv converted;
  private final ConvertedKv convertedIdempotent;
  private final boolean isBatching;
  private final ByteSequence namespace;

  BridgedKv(JetcdCalls unheld, WatchBarrier barrier, ByteSequence namespace) {
    this.calls = unheld.behind(barrier);
    this.localReads = unheld;
    this.idempotent = calls.with(call -> call.idempotent(true));
    AtomicBoolean hasWarned = new AtomicBoolean();
    this.converted = new ConvertedKv(calls, hasWarned);
    this.convertedIdempotent = new ConvertedKv(idempotent, hasWarned);
    this.isBatching = calls.direct().settings().isBatching();
    this.namespace = namespace;
  }

  private JetcdCalls writes(boolean isAutoRetry) {
    return isAutoRetry ? idempotent : calls;
  }

  private boolean isConverted(JetcdCalls writes) {
    return isBatching || WriteSender.mayNeedSlot(writes.direct());
  }

  private ConvertedKv converted(boolean isAutoRetry) {
    return isAutoRetry ? convertedIdempotent : converted;
  }

  @Override
  public CompletableFuture<GetResponse> get(ByteSequence key) {
    return get(key, GetOption.DEFAULT);
  }

  @Override
  public CompletableFuture<GetResponse> get(ByteSequence key, GetOption option) {
    RangeRequest get = Requests.mapRangeRequest(key, option, namespace);
    Function<io.etcd.jetcd.api.RangeResponse, GetResponse> result =
        response -> new GetResponse(response, namespace);
    if (option.isSerializable()) {
      return localReads.call(LOCAL_GET, get, result);
    }
    return isBatching && get.getRangeEnd().isEmpty()
        ? converted.get(get, result)
        : calls.call(GET, get, result);
  }

  @Override
  public CompletableFuture<PutResponse> put(ByteSequence key, ByteSequence value) {
    return put(key, value, PutOption.DEFAULT);
  }

  @Override
  public CompletableFuture<PutResponse> put(
      ByteSequence key, ByteSequence value, PutOption option) {
    PutRequest put = Requests.mapPutRequest(key, value, option, namespace);
    Function<io.etcd.jetcd.api.PutResponse, PutResponse> result =
        response -> new PutResponse(response, namespace);
    JetcdCalls writes = writes(option.isAutoRetry());
    return isConverted(writes)
        ? converted(option.isAutoRetry()).put(put, result)
        : writes.call(WriteSender.withoutSlot(PUT, writes.direct()), put, result);
  }

  @Override
  public CompletableFuture<DeleteResponse> delete(ByteSequence key) {
    return delete(key, DeleteOption.DEFAULT);
  }

  @Override
  public CompletableFuture<DeleteResponse> delete(ByteSequence key, DeleteOption option) {
    DeleteRangeRequest delete = Requests.mapDeleteRequest(key, option, namespace);
    Function<io.etcd.jetcd.api.DeleteRangeResponse, DeleteResponse> result =
        response -> new DeleteResponse(response, namespace);
    JetcdCalls writes = writes(option.isAutoRetry());
    return isConverted(writes)
        ? converted(option.isAutoRetry()).delete(delete, result)
        : writes.call(WriteSender.withoutSlot(DELETE, writes.direct()), delete, result);
  }

  @Override
  public CompletableFuture<CompactResponse> compact(long revision) {
    return compact(revision, CompactOption.DEFAULT);
  }

  @Override
  public CompletableFuture<CompactResponse> compact(long revision, CompactOption option) {
    JetcdCalls compactionCalls = option.isPhysical() ? idempotent.withoutTimeout() : idempotent;
    return compactionCalls.call(
        Messages.rpc(Rpcs.Kv.COMPACT, KVGrpc.getCompactMethod()),
        CompactionRequest.newBuilder()
            .setRevision(revision)
            .setPhysical(option.isPhysical())
            .build(),
        CompactResponse::new);
  }

  @Override
  public Txn txn() {
    return txn(TxnOption.DEFAULT);
  }

  @Override
  public Txn txn(TxnOption option) {
    return TxnImpl.newTxn(txn -> commit(txn, option), namespace);
  }

  private CompletableFuture<TxnResponse> commit(TxnRequest txn, TxnOption option) {
    Function<io.etcd.jetcd.api.TxnResponse, TxnResponse> result =
        response -> new TxnResponse(response, namespace);
    return isReadOnly(txn)
        ? calls.call(isSerializable(txn) ? READ_TXN.unchecked() : READ_TXN, txn, result)
        : converted(option.isAutoRetry()).txn(txn, result);
  }

  /** A member answers such a transaction from its local data, so its revision may be outdated. */
  private static boolean isSerializable(TxnRequest txn) {
    return operations(txn).allMatch(op -> op.getRequestRange().getSerializable());
  }

  private static Stream<RequestOp> operations(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
  }

  private static boolean isReadOnly(TxnRequest txn) {
    return operations(txn)
        .allMatch(
            op -> op.hasRequestRange() || (op.hasRequestTxn() && isReadOnly(op.getRequestTxn())));
  }
}
