package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lease that the client keeps alive in the background, until you close this handle or the lease
 * is lost. A lease is lost when it expires or somebody else revokes it, and it then stays lost. Get
 * an instance from {@link LeaseClient#keep(Duration)}. Thread-safe.
 *
 * <pre>{@code
 * try (KeptLease lease = leases.keep(Duration.ofSeconds(10))) {
 *   lease.onNearExpiry(Duration.ofSeconds(2), () -> stopWorking());
 *   kv.put("workers/7", "10.0.0.7:8080", put -> put.lease(lease.id()));
 *   startWorker(lease.share());
 * }
 * }</pre>
 *
 * <p>If the lease and its keys should come back after a loss, use a {@link SelfHealingLease}
 * instead.
 *
 * <p>For distributed locks and leader elections, use {@code CoordinationClient}, which also
 * protects your data against writes by a former lock holder. If you build a lock yourself, make
 * each write conditional on the create revision of the lock key. Checking the key's lease is not
 * enough, because an earlier acquisition of the lock may have used the same key and the same lease.
 */
public interface KeptLease extends LeaseHandle {
  /**
   * Calls {@code listener} once, when the lease's remaining time has dropped to {@code before}, or
   * when the lease is lost. Use this to stop work that only the lease holder may do.
   *
   * <p>The remaining time is measured with the client's own clock, so this also works while etcd is
   * unreachable. The listener runs on one of the client's own threads, so a busy application
   * executor does not delay it. It is not called after this handle has been closed.
   *
   * <p>A call of the listener does not prove that the lease is lost. An overdue renewal may still
   * succeed, so the lease may even be healthy again by the time the listener runs. In that case,
   * {@link #status} reports {@link LeaseState#ACTIVE} again. If you then resume your work, register
   * the listener again.
   *
   * @param before how long the work takes to stop; between zero and a third of the TTL
   * @return a subscription that removes the listener when you close it
   * @throws IllegalArgumentException if {@code before} is out of range
   */
  Subscription onNearExpiry(Duration before, Runnable listener);

  /**
   * Calls {@code listener} when etcd reports that the lease no longer exists, which is the state
   * {@link LeaseState#LOST}. If the lease is already lost, the listener is called shortly after you
   * register it. It is not called after this handle has been closed.
   *
   * <p>While etcd is unreachable, the lease may expire, and other processes may take over its keys,
   * long before this listener is called. To stop work in time, use {@link #onNearExpiry}.
   *
   * @return a subscription that removes the listener when you close it
   */
  Subscription onLoss(Consumer<LeaseLoss> listener);

  /**
   * Returns a future that completes when etcd reports that the lease is lost. If this handle is
   * closed first, the future fails with a {@link java.util.concurrent.CancellationException}.
   * Completing or cancelling the future does not affect the lease.
   */
  CompletableFuture<LeaseLoss> whenLost();

  /**
   * Returns another handle for this lease, so that several parts of an application can each use the
   * lease and close their own handle. The client keeps the lease alive until the last handle is
   * closed. Closing the last handle revokes the lease, unless the first handle came from {@link
   * LeaseClient#keep(LeaseId)}.
   *
   * <p>Calling {@link #release} on any handle closes all handles without revoking the lease. The
   * keys then remain until the lease expires.
   *
   * @throws IllegalStateException if this handle is closed or the lease is lost
   */
  KeptLease share();
}
