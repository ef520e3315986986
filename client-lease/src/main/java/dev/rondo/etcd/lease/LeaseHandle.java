package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lease that this client renews until the handle is closed. Safe for use by many threads.
 *
 * <p>Remaining time is measured with this client's monotonic clock, from the moment a renewal was
 * sent. The server starts counting later, so a lease that has expired on the server has expired
 * here as well. This assumes that both clocks run at the same speed and that this machine is not
 * suspended.
 *
 * <p>Listeners are called one at a time and in order, on the connection's executor, and may block.
 * Exceptions that they throw are logged.
 */
public interface LeaseHandle extends AutoCloseable {
  /** Returns the id of the lease, for use in puts and comparisons. */
  LeaseId id();

  /** Returns the time to live that the server granted last. */
  Duration ttl();

  /** Returns the current state, the remaining time, and why the last renewal failed, if it did. */
  LeaseStatus status();

  /**
   * Returns whether the lease has time left and this handle is open. Check this before work that
   * only the holder of the lease may do.
   */
  default boolean isAlive() {
    LeaseStatus now = status();
    return now.state() != LeaseState.CLOSED && !now.remaining().isZero();
  }

  /**
   * Calls {@code listener} after each change of state from now on. To miss none, register first and
   * read {@link #status} afterwards.
   */
  default Subscription onStateChange(Consumer<LeaseStatus> listener) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement onStateChange");
  }

  /**
   * Calls {@code listener} soon with the latest grant or renewal that a server has confirmed, and
   * then with each later one, but not after this handle was closed. If a renewal changes the state,
   * that change is delivered first.
   */
  default Subscription onRenewal(Consumer<LeaseGrant> listener) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement onRenewal");
  }

  /**
   * Stops renewing the lease without revoking it: it expires after its remaining time, and its keys
   * with it. Never blocks.
   */
  void release();

  /**
   * Stops renewing the lease and revokes it, which deletes its keys. Waits for the revocation, but
   * no longer than a call of the client may take or than the lease lives. If the revocation fails,
   * the lease expires by itself, and nothing is thrown. Closing again has no effect.
   *
   * <p>An earlier interrupt does not shorten the wait. One during the wait ends it within half a
   * second, but not the revocation. The thread stays interrupted.
   *
   * <p>While no endpoint can be reached, this waits for two seconds only, and handles that are
   * closed right afterwards do not wait again. The revocation continues until its call times out or
   * the connection is closed.
   *
   * <p>A lease that was kept by {@link LeaseClient#keep(LeaseId)} is not revoked, because this
   * handle did not grant it.
   */
  @Override
  default void close() {
    close(ttl());
  }

  /**
   * Closes as {@link #close()} does, but waits up to {@code timeout}, even while no endpoint can be
   * reached. The revocation continues after that.
   */
  void close(Duration timeout);

  /** Closes as {@link #close()} does, without blocking. The future never fails. */
  CompletableFuture<Void> closeAsync();

  /**
   * Adds a listener that cannot be removed.
   *
   * @deprecated use {@link #onStateChange}, which does the same and returns a subscription
   */
  @Deprecated
  void onChange(Consumer<LeaseStatus> listener);
}
