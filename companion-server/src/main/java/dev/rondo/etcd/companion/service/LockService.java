package dev.rondo.etcd.companion.service;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.watch.WatchHub;
import dev.rondo.etcd.companion.wire.LockGrpc;
import dev.rondo.etcd.companion.wire.LockRequest;
import dev.rondo.etcd.companion.wire.LockResponse;
import dev.rondo.etcd.companion.wire.UnlockRequest;
import dev.rondo.etcd.companion.wire.UnlockResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.TxnResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** etcd's service {@code v3lock}. It renews no lease: that is up to the client. */
final class LockService extends LockGrpc.LockImplBase {
  private final Engine engine;
  private final WatchHub watches;

  LockService(Engine engine, WatchHub watches) {
    this.engine = engine;
    this.watches = watches;
  }

  @Override
  public void lock(LockRequest request, StreamObserver<LockResponse> client) {
    var call = new QueueCall(engine, watches);
    call.answer(
        client,
        () ->
            call.lease(request.getLease())
                .thenCompose(lease -> lock(call, request.getName(), lease)));
  }

  private static CompletableFuture<LockResponse> lock(QueueCall call, ByteString name, long lease) {
    var key = QueueRequests.key(name, lease);
    var holder = RequestOp.newBuilder().setRequestRange(QueueRequests.first(name));
    return call.txn(
            QueueRequests.join(key, ByteString.EMPTY, lease).addSuccess(holder).addFailure(holder))
        .thenCompose(joined -> awaitLock(call, name, key, joined))
        .thenApply(header -> LockResponse.newBuilder().setHeader(header).setKey(key).build());
  }

  private static CompletableFuture<ResponseHeader> awaitLock(
      QueueCall call, ByteString name, ByteString key, TxnResponse joined) {
    long created = QueueRequests.created(joined);
    if (joined.getResponses(1).getResponseRange().getKvs(0).getCreateRevision() == created) {
      return CompletableFuture.completedFuture(joined.getHeader());
    }
    return call.awaitTurn(name, key, created)
        .thenCompose(done -> call.range(RangeRequest.newBuilder().setKey(key)))
        .thenApply(
            own -> {
              if (own.getKvsCount() == 0) {
                throw QueueCall.error("mutex: session is expired");
              }
              return own.getHeader();
            });
  }

  @Override
  public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> client) {
    var call = new QueueCall(engine, watches);
    call.answer(
        client,
        () ->
            call.delete(request.getKey())
                .thenApply(
                    deleted -> UnlockResponse.newBuilder().setHeader(deleted.getHeader()).build()));
  }
}
