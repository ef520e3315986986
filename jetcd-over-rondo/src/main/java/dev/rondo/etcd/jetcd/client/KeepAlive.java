package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseGrant;
import dev.rondo.etcd.lease.LeaseStatus;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code Lease.keepAlive} for one lease. It keeps renewing the lease, and reports
 * renewals and failures to the application's observer. {@link #close} stops the renewals without
 * calling the observer.
 */
final class KeepAlive implements CloseableClient {
  private final OpenStreams<KeepAlive> open;
  private final StreamObserver<LeaseKeepAliveResponse> observer;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  // Whether the application has called close(), which it may do inside onError.
  private volatile boolean isClosed;

  KeepAlive(OpenStreams<KeepAlive> open, StreamObserver<LeaseKeepAliveResponse> observer) {
    this.open = open;
    this.observer = observer;
  }

  static RuntimeException notFound() {
    return EtcdExceptionFactory.newEtcdException(ErrorCode.NOT_FOUND, Code.LEASE_NOT_FOUND.text());
  }

  void start(AsyncLeaseClient leases, LeaseId id, Executor threads) {
    CompletableFuture<KeptLease> kept =
        id.isNone() ? CompletableFuture.failedFuture(notFound()) : leases.keep(id);
    CompletableFuture<?> unused = ended.thenRun(() -> kept.cancel(true));
    unused =
        kept.whenCompleteAsync(
            (lease, failure) -> {
              if (failure == null) {
                follow(lease);
              } else {
                notRenewed(failure);
              }
            },
            threads);
  }

  private void notRenewed(Throwable failure) {
    if (failure instanceof EtcdException known
        && known.code().category() == Code.Category.RETRY_LATER) {
      timedOut(known);
    } else {
      fail(FailureStyle.forListener(failure));
    }
  }

  private void follow(KeptLease lease) {
    var unused = ended.thenRun(lease::release);
    lease.onStateChange(this::changed);
    changed(lease.status());
    lease.onRenewal(this::renewed);
  }

  private void renewed(LeaseGrant renewal) {
    if (!ended.isDone()) {
      observer.onNext(
          new LeaseKeepAliveResponse(
              io.etcd.jetcd.api.LeaseKeepAliveResponse.newBuilder()
                  .setHeader(Messages.of(renewal.header()))
                  .setID(renewal.id().value())
                  .setTTL(renewal.ttl().toSeconds())
                  .build()));
    }
  }

  private void changed(LeaseStatus status) {
    switch (status.state()) {
      case ACTIVE, AT_RISK -> {}
      case EXPIRED_UNCONFIRMED -> timedOut(status.reason().orElse(null));
      case LOST -> fail(notFound());
      case CLOSED -> clientClosed();
    }
  }

  /**
   * Reports that the lease could not be renewed in time, by calling {@code onError} and then {@code
   * onCompleted}. jetcd uses both callbacks during an outage, and applications may rely on either
   * one to register themselves again.
   */
  private void timedOut(@Nullable EtcdException reason) {
    String detail =
        "the lease was not renewed in time"
            + (reason == null ? "" : ": " + reason.reason())
            + ". Renewals have stopped; grant a new lease if this one has expired";
    Throwable failure =
        FailureStyle.forListener(
            EtcdException.of(
                Code.UNAVAILABLE, WriteOutcome.NOT_APPLIED, "lease keep alive", detail, reason));
    end(
        () -> {
          Callbacks.run(() -> observer.onError(failure));
          if (!isClosed) {
            observer.onCompleted();
          }
        });
  }

  void clientClosed() {
    fail(EtcdExceptionFactory.newClosedLeaseClientException());
  }

  private void fail(Throwable failure) {
    end(() -> observer.onError(failure));
  }

  @Override
  public void close() {
    isClosed = true;
    end(() -> {});
  }

  private void end(Runnable callback) {
    if (open.remove(this)) {
      ended.complete(null);
      Callbacks.run(callback);
    }
  }
}
