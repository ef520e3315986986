package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lease that is renewed until it is closed or lost. Once lost, it stays lost.
 *
 * <pre>{@code
 * try (KeptLease lease = leases.keep(Duration.ofSeconds(10))) {
 *   lease.onNearExpiry(Duration.ofSeconds(2), () -> stopWorking());
 *   kv.put("workers/7", "10.0.0.7:8080", put -> put.lease(lease.id()));
 *   startWorker(lease.share());
 * }
 * }</pre>
 *
 * <p>For locks and elections, use {@code CoordinationClient}, which also protects writes from
 * former holders. To do that yourself, compare the create revision of the lock's key in each write.
 * Its lease is not enough, because it may have had the same key before.
 */
public interface KeptLease extends LeaseHandle {
  /**
   * Calls {@code listener} once, when the lease has no more than {@code before} left or is lost:
   * the moment to stop work that only its holder may do.
   *
   * <p>This needs no response from a server, so it works without a connection. The listener runs on
   * a thread of the client, so a busy executor does not delay it. It is called even if a later
   * renewal succeeds, but not after this handle was closed.
   *
   * @param before how long the work takes to stop; at most a third of the time to live
   */
  default Subscription onNearExpiry(Duration before, Runnable listener) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement onNearExpiry");
  }

  /**
   * Calls {@code listener} when a server has reported that the lease is {@link LeaseState#LOST}, or
   * soon if it has already, but not after this handle was closed.
   *
   * <p>While no server can be reached, the lease may expire and others may take over its keys
   * before this is called. Use {@link #onNearExpiry} to stop in time.
   */
  default Subscription onLoss(Consumer<LeaseLoss> listener) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement onLoss");
  }

  /**
   * Returns a future that completes when the lease is lost. If this handle is closed before, the
   * future fails with a {@link java.util.concurrent.CancellationException}. Completing or
   * cancelling the future does not affect the lease.
   */
  CompletableFuture<LeaseLoss> whenLost();

  /**
   * Returns another handle on this lease, so that several parts of an application can use it. The
   * lease is revoked when the last handle is closed; {@link #release} closes all of them.
   *
   * @throws IllegalStateException if this handle is closed or the lease is lost
   */
  KeptLease share();

  /**
   * Adds a listener that cannot be removed.
   *
   * @deprecated use {@link #onNearExpiry}, which does the same and returns a subscription
   */
  @Deprecated
  void onExpiring(Duration before, Runnable listener);

  /**
   * Adds a listener that cannot be removed.
   *
   * @deprecated use {@link #onLoss}, which does the same and returns a subscription
   */
  @Deprecated
  void onLost(Consumer<LeaseLoss> listener);
}
