package dev.rondo.etcd.jetcd.client;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.TokenRenewals;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.cluster.internal.QuorumRead;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.etcd.jetcd.maintenance.SnapshotResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads a snapshot, and requests each chunk only after the consumer has processed the previous
 * chunk. The snapshot comes from a member that has just confirmed a quorum, or from any member if
 * none can. The instance methods run on a serial executor.
 */
final class SnapshotStream implements StreamListener<io.etcd.jetcd.api.SnapshotResponse> {
  private static final Logger log = LoggerFactory.getLogger(SnapshotStream.class);

  /** Processes the chunks of a snapshot. It may block. */
  interface ChunkConsumer {
    void accept(SnapshotResponse chunk) throws IOException;
  }

  private final JetcdCalls calls;
  private final ChunkConsumer consumer;
  private final Executor tasks;
  private final CompletableFuture<Long> result = new CompletableFuture<>();
  private final TokenRenewals tokens = new TokenRenewals();
  private @Nullable RpcStream<SnapshotRequest> stream;
  private @Nullable ResponseHeader quorum; // null if no member has confirmed a quorum
  private long size;

  private SnapshotStream(JetcdCalls calls, ChunkConsumer consumer) {
    this.calls = calls;
    this.consumer = consumer;
    this.tasks = new SerialExecutor(calls.threads());
  }

  /**
   * Starts a download. The future completes with the snapshot's size in bytes, after the consumer
   * has processed the last chunk.
   */
  static CompletableFuture<Long> start(JetcdCalls calls, ChunkConsumer consumer) {
    SnapshotStream snapshot = new SnapshotStream(calls, consumer);
    snapshot.tasks.execute(snapshot::awaitConnection);
    return snapshot.result;
  }

  /** Waits for a connection and a login, so that neither is mistaken for a lost quorum. */
  private void awaitConnection() {
    after(
        calls
            .withoutTimeout()
            .direct()
            .call(Rpcs.Maintenance.STATUS, StatusRequest.getDefaultInstance(), status -> status),
        status -> after(QuorumRead.beforeSnapshot(calls.direct()), this::openAtResponder));
  }

  /** Passes the result of {@code call} to {@code next}, or null if the call has failed. */
  private <T> void after(CompletableFuture<T> call, Consumer<@Nullable T> next) {
    var unused = result.whenComplete((all, failure) -> call.cancel(false));
    var unusedStep =
        call.whenCompleteAsync(
            (value, failure) -> {
              try {
                if (!result.isDone()) {
                  next.accept(value);
                }
              } catch (RuntimeException e) {
                result.completeExceptionally(e);
              }
            },
            tasks);
  }

  private void openAtResponder(@Nullable ResponseHeader header) {
    quorum = header;
    open();
  }

  private void open() {
    var rpc = Messages.rpc(Rpcs.Maintenance.SNAPSHOT, MaintenanceGrpc.getSnapshotMethod());
    RpcStream<SnapshotRequest> opened =
        QuorumRead.atResponder(calls.direct(), quorum).open(rpc, tasks, this);
    stream = opened;
    opened.send(SnapshotRequest.getDefaultInstance());
    opened.halfClose();
    opened.request(1);
    var unused =
        result.whenComplete((all, failure) -> opened.cancel("the snapshot download was abandoned"));
  }

  @Override
  public void onMessage(io.etcd.jetcd.api.SnapshotResponse chunk) {
    try {
      consumer.accept(new SnapshotResponse(chunk));
      size += chunk.getBlob().size();
      requireNonNull(stream).request(1);
    } catch (Throwable e) {
      result.completeExceptionally(EtcdExceptionFactory.toEtcdException(e));
    }
  }

  @Override
  public void onEnd(@Nullable EtcdException failure) {
    if (failure == null) {
      if (quorum == null) { // jetcd's result has no room for this
        log.warn(
            "the snapshot may lack acknowledged writes, because no member has confirmed a quorum."
                + " Keep your earlier backups");
      }
      result.complete(size);
    } else if (size == 0 && tokens.tryAnother(failure.code(), calls.direct().maxTokenRenewals())) {
      open();
    } else {
      result.completeExceptionally(failure);
    }
  }
}
