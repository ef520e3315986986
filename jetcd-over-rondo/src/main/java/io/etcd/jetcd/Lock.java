package io.etcd.jetcd;

import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.lock.UnlockResponse;
import io.etcd.jetcd.support.CloseableClient;
import java.util.concurrent.CompletableFuture;

/**
 * The client for distributed locks. The locks interoperate with those of jetcd, {@code etcdctl
 * lock} and etcd's Go client. Thread-safe.
 *
 * <p>If a call fails, its future fails with gRPC's {@code StatusRuntimeException}.
 */
public interface Lock extends CloseableClient {
  /**
   * Acquires a lock with the given lease, and returns a future that completes when the lock is
   * held. The call has no timeout. Cancelling the future removes the caller from the queue of
   * waiters.
   *
   * <p>If {@code leaseId} is 0, the client grants a new lease with a time to live of 60 s, which it
   * does not renew.
   */
  CompletableFuture<LockResponse> lock(ByteSequence name, long leaseId);

  /**
   * Releases a lock. Pass the key from the response to {@link #lock}, not the lock's name.
   * Cancelling the future does not stop the call.
   */
  CompletableFuture<UnlockResponse> unlock(ByteSequence key);
}
