package dev.rondo.etcd.lease;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lease that is granted again when it is lost, under the same id, together with the keys that are
 * bound to it.
 *
 * <p>Use it for registrations, which should reappear as soon as the cluster is available:
 *
 * <pre>{@code
 * try (SelfHealingLease lease = leases.selfHealing(Duration.ofSeconds(10))) {
 *   lease.bind("workers/7", "10.0.0.7:8080");
 *   serve();
 * }
 * }</pre>
 *
 * <p>Do not use it for locks: while the lease is {@link LeaseState#LOST} its keys are deleted, and
 * others may take the lock. Use a {@link KeptLease} for that.
 *
 * <p>{@link LeaseState#LOST} means that the lease is being granted again, and the {@linkplain
 * LeaseStatus#reason reason} is the failure of the last attempt. A change from {@code LOST} to
 * {@link LeaseState#ACTIVE} means that it was granted, and that its keys are being put.
 */
public interface SelfHealingLease extends LeaseHandle {
  /** Returns how often the lease was granted again. */
  long restorations();

  /** Calls {@code listener} after each change of a bound key's state from now on. */
  default Subscription onKeyStateChange(Consumer<BoundKey> listener) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement onKeyStateChange");
  }

  /** Returns the bound keys, in the order in which they were first bound. */
  List<BoundKey> keys();

  /** Binds a key as {@link #bind(Bytes, Bytes)} does, with key and value in UTF-8. */
  default void bind(String key, String value) {
    bind(Bytes.utf8(requireNonNull(key, "key")), Bytes.utf8(requireNonNull(value, "value")));
  }

  /**
   * Puts {@code key} with this lease, and again whenever it is missing: after the lease was lost,
   * somebody deleted the key, or etcd was restored from a backup. That needs the permission to read
   * the key. Replaces the value that was bound before, also if a late put brings that back.
   *
   * <p>The first put overwrites an existing key. Later ones do not overwrite what others have
   * written meanwhile; see {@link BoundKey.State#TAKEN}.
   *
   * <p>Waits as long as a call of the client may take, even while the lease is lost. If the key is
   * bound or unbound again before this is done, the later call replaces this one, which fails with
   * code {@code CANCELLED}.
   *
   * @throws EtcdException if the key could not be put. A value that was bound before stays bound.
   *     Otherwise the key is not bound, but it may exist if the {@linkplain EtcdException#outcome()
   *     outcome} is unknown
   * @throws IllegalArgumentException if the key is empty
   */
  void bind(Bytes key, Bytes value);

  /**
   * Binds a key as {@link #bind(Bytes, Bytes)} does, without blocking. Cancelling the future
   * unbinds the key. So does completing it, as {@code orTimeout} does, except that a value that was
   * bound before stays bound. The future completes on the connection's executor.
   */
  CompletableFuture<Void> bindAsync(Bytes key, Bytes value);

  /**
   * Stops putting {@code key}, and deletes it if it still belongs to this lease. Does nothing if
   * the key is not bound.
   *
   * @throws EtcdException if the key could not be deleted. It is unbound all the same, and is
   *     deleted with the lease
   */
  void unbind(Bytes key);

  /** Unbinds a key as {@link #unbind} does, without blocking. */
  CompletableFuture<Void> unbindAsync(Bytes key);

  /**
   * Adds a listener that cannot be removed.
   *
   * @deprecated use {@link #onKeyStateChange}, which does the same and returns a subscription
   */
  @Deprecated
  void onKeyChange(Consumer<BoundKey> listener);
}
