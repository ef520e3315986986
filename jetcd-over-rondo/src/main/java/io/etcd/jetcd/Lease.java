package io.etcd.jetcd;

import io.etcd.jetcd.impl.LegacyLease;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lease.LeaseRevokeResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Grants, renews and revokes leases. Calls fail with gRPC's {@code StatusRuntimeException}. */
public interface Lease extends CloseableClient, LegacyLease {
  /** Grants a lease. A retry never grants a second one. */
  CompletableFuture<LeaseGrantResponse> grant(long seconds);

  /** Grants a lease, with a timeout for this call. */
  CompletableFuture<LeaseGrantResponse> grant(long seconds, long timeout, TimeUnit unit);

  /** Revokes a lease, which deletes its keys. */
  CompletableFuture<LeaseRevokeResponse> revoke(long leaseId);

  /** Returns the remaining time of a lease. */
  CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long leaseId, LeaseOption option);

  /** Renews a lease once. Fails with an {@code EtcdException} if there is no such lease. */
  CompletableFuture<LeaseKeepAliveResponse> keepAliveOnce(long leaseId);

  /**
   * Renews a lease now and after each third of its time to live, until the result is closed. The
   * observer gets {@code onNext} for each renewal. Renewals end with {@code onError} if the lease
   * is gone or the client is closed, and with {@code onError} and then {@code onCompleted} if the
   * time to live has passed without a response.
   */
  @Override
  CloseableClient keepAlive(long leaseId, StreamObserver<LeaseKeepAliveResponse> observer);
}
