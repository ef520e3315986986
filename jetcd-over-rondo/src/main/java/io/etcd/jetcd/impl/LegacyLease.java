package io.etcd.jetcd.impl;

import io.etcd.jetcd.CloseableClient;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.grpc.stub.StreamObserver;

/** Gives {@code Lease.keepAlive} a second signature, which jars made for jetcd 0.5.0 link to. */
public interface LegacyLease {
  /** Renews a lease until the result is closed. */
  default CloseableClient keepAlive(long leaseId, StreamObserver<LeaseKeepAliveResponse> observer) {
    return ((Lease) this).keepAlive(leaseId, observer);
  }
}
