package dev.rondo.etcd.lease;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lease that comes back after it has expired or been revoked. The client keeps the lease alive in
 * the background. If the lease is lost, the client grants it again with the same ID, and rewrites
 * its <em>bound keys</em>, which are the keys that you have added with {@link #bind(Bytes, Bytes)
 * bind}. Get an instance from {@link LeaseClient#selfHealing}. Thread-safe.
 *
 * <p>Use it for registrations that should reappear as soon as the cluster is available again:
 *
 * <pre>{@code
 * try (SelfHealingLease lease = leases.selfHealing(Duration.ofSeconds(10))) {
 *   lease.bind("workers/7", "10.0.0.7:8080");
 *   serve();
 * }
 * }</pre>
 *
 * <p>Do not use it for locks. While the lease is {@link LeaseState#LOST}, its keys do not exist, so
 * another process may take the lock. Use a {@link KeptLease} instead, which stays lost.
 *
 * <p>For this kind of lease, the state {@link LeaseState#LOST} is temporary, and means that the
 * client is trying to grant the lease again. The {@linkplain LeaseStatus#reason reason} in the
 * status is then the error from the last attempt. A change from {@code LOST} to {@link
 * LeaseState#ACTIVE} means that the lease has been granted again. The client may still be writing
 * the bound keys at that point.
 */
public interface SelfHealingLease extends LeaseHandle {
  /** Returns how many times the client has granted the lease again after a loss. */
  long restorations();

  /**
   * Calls {@code listener} after each future change of a bound key's {@linkplain BoundKey.State
   * state}.
   */
  Subscription onKeyStateChange(Consumer<BoundKey> listener);

  /**
   * Returns an immutable snapshot of the bound keys and their states, in the order in which the
   * keys were first bound.
   */
  List<BoundKey> keys();

  /**
   * Binds a key as {@link #bind(Bytes, Bytes)} does. The key and the value are encoded as UTF-8.
   */
  default void bind(String key, String value) {
    bind(Bytes.utf8(requireNonNull(key, "key")), Bytes.utf8(requireNonNull(value, "value")));
  }

  /**
   * Puts {@code key} with this lease, and puts it again whenever it goes missing: after the lease
   * was lost, after somebody deleted the key, or after etcd was restored from a backup. The client
   * watches the key to notice this, so the etcd user needs permission to read the key as well as to
   * write it.
   *
   * <p>If the key is already bound, {@code value} replaces the previous value. If a delayed put
   * later brings the previous value back, the client corrects the key.
   *
   * <p>The first put overwrites an existing key. When the client restores the key later, it does
   * not overwrite a key that somebody else has written in the meantime; see {@link
   * BoundKey.State#TAKEN}.
   *
   * <p>This method waits until the key has been written, up to the call timeout, even if the lease
   * is currently lost. If you bind or unbind the same key again during the wait, the later call
   * wins, and this call fails with code {@code CANCELLED}.
   *
   * @throws EtcdException if the key could not be written. If the key was already bound, its
   *     previous value stays bound. Otherwise the key is not bound, although it may exist in etcd
   *     if the {@linkplain EtcdException#outcome() outcome} is unknown
   * @throws IllegalArgumentException if the key is empty
   */
  void bind(Bytes key, Bytes value);

  /**
   * Binds a key as {@link #bind(Bytes, Bytes)} does, but without blocking. The future completes on
   * the connection's executor.
   *
   * <p>If you cancel the future, the client unbinds the key. If you complete the future yourself,
   * as {@code orTimeout} does, the client reverts to the previously bound value, or unbinds the key
   * if there was none.
   */
  CompletableFuture<Void> bindAsync(Bytes key, Bytes value);

  /**
   * Stops restoring {@code key}, and deletes the key if it is still attached to this lease. Does
   * nothing if the key is not bound.
   *
   * @throws EtcdException if the key could not be deleted. The key is unbound anyway, and etcd
   *     deletes it when the lease expires or is revoked
   */
  void unbind(Bytes key);

  /**
   * Unbinds a key as {@link #unbind} does, but without blocking. The future completes on the
   * connection's executor.
   */
  CompletableFuture<Void> unbindAsync(Bytes key);
}
