package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A handle for a lease that the client keeps alive in the background until you close the handle.
 * This is the common interface of {@link KeptLease} and {@link SelfHealingLease}. Thread-safe.
 *
 * <p>The client measures the lease's remaining time with its own monotonic clock, from the moment
 * it sent the last confirmed renewal. etcd starts counting later, when the renewal arrives, so the
 * lease does not expire in etcd before it has expired in the client. This assumes that both clocks
 * run at the same speed, and that the client's machine is not suspended.
 *
 * <p>Listeners are called one at a time and in order, on the connection's executor, and may block.
 * If a listener throws, the client logs the exception. To remove a listener, close the {@link
 * Subscription} that you got when you added it.
 *
 * <p>Unlike the clients, a handle has no {@code async()} view, because it has only a few blocking
 * methods. Their asynchronous forms have the suffix {@code Async}, as in {@link #closeAsync}.
 */
public interface LeaseHandle extends AutoCloseable {
  /**
   * Returns the lease ID, which you pass to a put to attach the key to this lease, or use in a
   * comparison.
   */
  LeaseId id();

  /**
   * Returns the full TTL (time to live) from the most recent grant or renewal. For the remaining
   * time, use {@link #status}.
   */
  Duration ttl();

  /**
   * Returns the lease's current state, its remaining time, and the error if the last renewal
   * failed. The result is computed from the client's clock, without contacting etcd.
   */
  LeaseStatus status();

  /**
   * Returns whether this handle is open and the lease has time left according to the client's
   * clock. Check this before each step of work that only the lease holder may do.
   */
  default boolean isAlive() {
    LeaseStatus now = status();
    return now.state() != LeaseState.CLOSED && !now.remaining().isZero();
  }

  /**
   * Calls {@code listener} after each future change of the lease's {@link LeaseState}. The listener
   * is not called with the current state. To avoid missing a change, register the listener first,
   * and then read {@link #status}.
   */
  Subscription onStateChange(Consumer<LeaseStatus> listener);

  /**
   * Calls {@code listener} for each renewal that etcd confirms. Shortly after you register it, the
   * listener first receives the most recent grant or renewal. It is not called after this handle
   * has been closed. If a renewal changes the lease's state, the state listeners are called before
   * this listener.
   */
  Subscription onRenewal(Consumer<LeaseGrant> listener);

  /**
   * Closes this handle and stops renewing the lease, without revoking it. The lease expires after
   * its remaining time, and etcd then deletes its keys. Never blocks.
   */
  void release();

  /**
   * Stops renewing the lease and revokes it, which deletes its keys. If the revocation fails, this
   * method does not throw, and the lease expires by itself. Closing a handle again has no effect.
   *
   * <p>This method waits for the revocation, but no longer than the call timeout. It also stops
   * waiting when the lease's remaining time has run out, but allows at least 0.5 s.
   *
   * <p>While no endpoint is reachable, this method waits only 2 s, and other handles that you close
   * right afterwards do not wait again. The revocation continues in the background until its call
   * times out or the connection is closed.
   *
   * <p>If the thread was interrupted before the call, this method still waits. If the thread is
   * interrupted during the wait, this method returns within 0.5 s, and the revocation continues in
   * the background. In both cases the thread's interrupt flag stays set.
   *
   * <p>A handle from {@link LeaseClient#keep(LeaseId)} does not revoke its lease, because the
   * handle did not grant that lease. A {@linkplain KeptLease#share shared} lease is renewed until
   * its last handle is closed, and is not revoked before that.
   */
  @Override
  default void close() {
    close(ttl());
  }

  /**
   * Closes this handle as {@link #close()} does, but waits up to {@code timeout} for the
   * revocation, even while no endpoint is reachable. When the wait is over, the revocation
   * continues in the background.
   */
  void close(Duration timeout);

  /**
   * Closes this handle as {@link #close()} does, but without blocking. The future completes
   * normally when the revocation has ended, even if the revocation has failed.
   */
  CompletableFuture<Void> closeAsync();
}
