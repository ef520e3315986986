package dev.rondo.etcd.companion.service;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.engine.apply.Writes;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.watch.WatchHub;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseGrantResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeRequest.SortOrder;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of the Lock or Election service. As in etcd, a call consists of ordinary requests, with
 * the permissions of its caller.
 */
final class QueueCall {
  /** The time to live of the lease that a request without one gets. */
  private static final long DEFAULT_TTL_SECONDS = 60;

  private final Engine engine;
  private final WatchHub watches;
  private final Caller caller = Callers.current();

  // Both guarded by this.
  private @Nullable CompletableFuture<WatchResponse> waiting;
  private boolean isCancelled;

  /** Must be created on the thread that serves the call. */
  QueueCall(Engine engine, WatchHub watches) {
    this.engine = engine;
    this.watches = watches;
  }

  /** Runs the steps of a unary call, and sends its response. */
  <T> void answer(StreamObserver<T> client, Supplier<CompletableFuture<T>> steps) {
    UnaryResponder.send(
        client,
        () -> {
          var answer = run(steps);
          var unused = answer.whenComplete((response, failure) -> cancel());
          return answer;
        });
  }

  /** Runs steps. As in etcd, a refusal keeps its text but loses its code. */
  <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> steps) {
    return engine
        .auth()
        .awaitLogin(caller)
        .thenCompose(done -> steps.get())
        .exceptionally(
            failure -> {
              throw failure.getCause() instanceof EtcdErrorException refusal
                  ? error(refusal.error().text())
                  : new CompletionException(failure);
            });
  }

  /** Returns an error without a code. */
  static RuntimeException error(String text) {
    return Status.UNKNOWN.withDescription(text).asRuntimeException();
  }

  /** Makes the present wait, and any later one, fail. */
  void cancel() {
    CompletableFuture<WatchResponse> last;
    synchronized (this) {
      isCancelled = true;
      last = waiting;
    }
    if (last != null) {
      last.completeExceptionally(Status.CANCELLED.asRuntimeException());
    }
  }

  /** Completes with the next changes that a watch reports. */
  synchronized CompletableFuture<WatchResponse> watch(WatchCreateRequest.Builder watch) {
    if (isCancelled) {
      return CompletableFuture.failedFuture(Status.CANCELLED.asRuntimeException());
    }
    waiting = NextChanges.of(watches, watch);
    return waiting;
  }

  /** Completes with the lease of a request, or with a new one if it has none. */
  CompletableFuture<Long> lease(long id) {
    if (id != Writes.NO_LEASE) {
      return CompletableFuture.completedFuture(id);
    }
    engine.auth().rights(caller); // refuses an invalid token
    return engine
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(DEFAULT_TTL_SECONDS).build())
        .thenApply(LeaseGrantResponse::getID);
  }

  CompletableFuture<RangeResponse> range(RangeRequest.Builder request) {
    return engine.range(request.build(), caller);
  }

  CompletableFuture<DeleteRangeResponse> delete(ByteString key) {
    var request = DeleteRangeRequest.newBuilder().setKey(key).build();
    KvChecks.check(request);
    return engine.deleteRange(request, caller);
  }

  CompletableFuture<TxnResponse> txn(TxnRequest.Builder txn) {
    var request = txn.build();
    KvChecks.check(request, engine.limits().txnOps());
    return engine.txn(request, caller);
  }

  /**
   * Completes when all keys that were created before this one are gone. If the wait fails, the key
   * leaves the queue. As in etcd, that request has no token, so the key stays while authentication
   * is on.
   */
  CompletableFuture<Void> awaitTurn(ByteString name, ByteString key, long created) {
    return awaitNoneBefore(name, created)
        .whenComplete(
            (done, failure) -> {
              if (failure != null && !engine.isKilled()) {
                var leave = QueueRequests.leave(key, created).build();
                var unused = engine.txn(leave, Caller.ANONYMOUS);
              }
            });
  }

  private CompletableFuture<Void> awaitNoneBefore(ByteString name, long created) {
    return range(
            QueueRequests.first(name)
                .setSortOrder(SortOrder.DESCEND)
                .setMaxCreateRevision(created - 1))
        .thenCompose(
            before -> {
              if (before.getKvsCount() == 0) {
                return CompletableFuture.completedFuture(null);
              }
              var deletion =
                  WatchCreateRequest.newBuilder()
                      .setKey(before.getKvs(0).getKey())
                      .setStartRevision(before.getHeader().getRevision() + 1)
                      .addFilters(WatchCreateRequest.FilterType.NOPUT);
              return watch(deletion).thenCompose(gone -> awaitNoneBefore(name, created));
            });
  }
}
