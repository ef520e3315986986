package io.etcd.jetcd;

import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.lock.UnlockResponse;
import io.etcd.jetcd.support.CloseableClient;
import java.util.concurrent.CompletableFuture;

/**
 * Locks that exclude those of jetcd, {@code etcdctl lock} and Go programs. Calls fail with gRPC's
 * {@code StatusRuntimeException}.
 */
public interface Lock extends CloseableClient {
  /**
   * Waits without a timeout until the lease holds the lock. Cancelling the future leaves the queue.
   * The lease 0 stands for a new one of 60 seconds.
   */
  CompletableFuture<LockResponse> lock(ByteSequence name, long leaseId);

  /** Releases a lock, given the key in the response to {@link #lock}. */
  CompletableFuture<UnlockResponse> unlock(ByteSequence key);
}
