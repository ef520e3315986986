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

/**
 * The client for leases, which grants, renews and revokes them. When a lease expires or is revoked,
 * etcd deletes the keys that are attached to it. Thread-safe.
 *
 * <p>If a call fails, its future fails with gRPC's {@code StatusRuntimeException}, unless the
 * method says otherwise.
 */
public interface Lease extends CloseableClient, LegacyLease {
  /**
   * Grants a lease with a time to live (TTL) of the given number of seconds. If the client retries
   * the call, etcd still grants only one lease.
   */
  CompletableFuture<LeaseGrantResponse> grant(long seconds);

  /** Grants a lease like {@link #grant(long)}, with a timeout for this call. */
  CompletableFuture<LeaseGrantResponse> grant(long seconds, long timeout, TimeUnit unit);

  /** Revokes a lease, which deletes all keys that are attached to it. */
  CompletableFuture<LeaseRevokeResponse> revoke(long leaseId);

  /** Returns a lease's remaining time to live (TTL). */
  CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long leaseId, LeaseOption option);

  /**
   * Renews a lease once. The future fails with an {@code EtcdException} if the lease does not
   * exist.
   */
  CompletableFuture<LeaseKeepAliveResponse> keepAliveOnce(long leaseId);

  /**
   * Keeps a lease alive until you close the returned handle. The client renews the lease
   * immediately, and then each time that a third of its time to live (TTL) has passed. It calls the
   * observer's {@code onNext} for each renewal.
   *
   * <p>If the lease no longer exists or the client is closed, renewals stop, and the observer's
   * {@code onError} is called. If etcd has not responded for a whole TTL, renewals also stop, and
   * {@code onError} is called, followed by {@code onCompleted}. A shorter outage is not reported,
   * except at the start: the first renewal has a timeout of 10 s by default, regardless of the TTL.
   * If that timeout passes, renewals stop with the same two callbacks.
   */
  @Override
  CloseableClient keepAlive(long leaseId, StreamObserver<LeaseKeepAliveResponse> observer);
}
