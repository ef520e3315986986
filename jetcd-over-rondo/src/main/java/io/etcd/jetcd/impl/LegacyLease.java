package io.etcd.jetcd.impl;

import io.etcd.jetcd.CloseableClient;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.grpc.stub.StreamObserver;

/**
 * Declares {@code Lease.keepAlive} with the return type that it had in jetcd 0.5.0, so that jars
 * that were compiled against that version still link. Do not use this interface directly.
 */
public interface LegacyLease {
  /** Keeps a lease alive until you close the returned handle. */
  default CloseableClient keepAlive(long leaseId, StreamObserver<LeaseKeepAliveResponse> observer) {
    return ((Lease) this).keepAlive(leaseId, observer);
  }
}
