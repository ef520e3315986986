package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A local copy of a range of keys. The cache reads the range at one revision and then keeps it up
 * to date with a watch, until the cache is closed. Reads are local and take no lock. Safe for use
 * by multiple threads.
 *
 * <pre>{@code
 * try (KeyCache orders = kv.cache(KeyRange.prefix("orders/"))) {
 *   String state = orders.get("orders/17").orElseThrow().value().utf8();
 *   CacheSnapshot all = orders.snapshot(); // all keys at exactly one revision
 *   int open = all.map().subMap(Bytes.utf8("orders/1"), Bytes.utf8("orders/2")).size();
 *
 *   PutResult put = kv.put("orders/17", "shipped");
 *   CacheSnapshot own = orders.awaitRevision(put.header().revision()); // includes the put
 * }
 * }</pre>
 *
 * <p>Reads return the range as it was in the store at {@link #revision}. The cache applies each
 * revision as a whole, so readers see all changes of a transaction or none. Reads never go back to
 * an older revision, unless etcd was restored from a backup. The contents may be slightly out of
 * date; use {@link #awaitRevision} to wait for a known revision.
 *
 * <p>The cache survives the loss of its endpoint, and compactions. If it missed changes that were
 * compacted, it reads the range again and applies the difference in one step. Until then reads
 * return the previous contents; see {@link #state} and {@link #disconnectedFor}. The cache ends by
 * itself only for one of the reasons in {@link CacheEnd}. From then on reads throw an exception
 * instead of returning outdated contents; existing snapshots stay valid.
 */
public interface KeyCache extends AutoCloseable {
  /** Returns the cached range of keys. */
  KeyRange range();

  /**
   * Returns the current contents of the whole range. A snapshot does not change, so take a new one
   * for each unit of work.
   *
   * @throws CacheEndedException if the cache ended by itself
   * @throws EtcdException with code {@code CLOSED} if the cache was closed, or {@code UNAVAILABLE}
   *     if it {@linkplain CacheOptions#keepTrying() keeps trying} and has no contents yet
   */
  CacheSnapshot snapshot();

  /** Returns the key-value pair of a UTF-8 key, as {@link #get(Bytes)} does. */
  default Optional<KeyValue> get(String key) {
    return get(Bytes.utf8(Objects.requireNonNull(key, "key")));
  }

  /**
   * Returns the key-value pair of a key; empty if the key does not exist.
   *
   * @throws CacheEndedException if the cache ended by itself
   * @throws EtcdException with code {@code CLOSED} if the cache was closed
   */
  Optional<KeyValue> get(Bytes key);

  /**
   * Returns the revision up to which the cache has all changes of the range. It advances with
   * changes of the range, with progress notifications from the server, and while callers wait for a
   * revision.
   *
   * @throws CacheEndedException if the cache ended by itself
   * @throws EtcdException with code {@code CLOSED} if the cache was closed
   */
  Revision revision();

  /**
   * Waits until the cache has reached {@code revision}, and returns its contents. With the revision
   * of a write, the contents include that write. If the range does not change, the cache requests
   * the current revision from the cluster.
   *
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if the cache does not reach the
   *     revision within the timeout of the client's calls, for example because the revision does
   *     not exist yet
   * @throws CacheEndedException if the cache ended by itself
   */
  CacheSnapshot awaitRevision(Revision revision);

  /**
   * Does the same as {@link #awaitRevision} without blocking. The future completes on the
   * connection's executor. Cancel it to stop waiting.
   */
  CompletableFuture<CacheSnapshot> whenAtLeast(Revision revision);

  /**
   * Adds a listener. It is called with the current contents and then with each change, until the
   * returned subscription is closed or the cache ends.
   *
   * @throws CacheEndedException if the cache ended by itself
   * @throws EtcdException with code {@code CLOSED} if the cache was closed
   */
  CacheSubscription onChange(CacheListener listener);

  /** Returns the current state of the cache. */
  CacheState state();

  /**
   * Returns how long ago the cache was last known to be current: it has applied all changes that
   * were made before then. That is normally up to about one heartbeat, by default a second. It
   * grows while no member confirms that it is current, while changes wait for the network, and
   * while the cache catches up or reloads.
   */
  default Duration staleness() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement staleness");
  }

  /**
   * Calls {@code listener} after each change of state from now on, on the connection's executor. To
   * miss none, register first and read {@link #state} afterwards.
   */
  default Subscription onStateChange(Consumer<CacheState> listener) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement onStateChange");
  }

  /**
   * Returns how long the cache has been disconnected or reading the range again; otherwise empty.
   */
  Optional<Duration> disconnectedFor();

  /**
   * Returns why a cache that {@linkplain CacheOptions#keepTrying() keeps trying} could not read or
   * watch its range. Empty once it has succeeded, and for all other caches.
   */
  default Optional<EtcdException> lastFailure() {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement lastFailure");
  }

  /** Returns why the cache ended by itself; empty if it did not. */
  Optional<CacheEnd> end();

  /** Returns {@link #end} as the exception that reads throw from then on. */
  default Optional<CacheEndedException> endException() {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement endException");
  }

  /**
   * Closes the cache and releases its contents. Never blocks, and may be called from a listener.
   * Closing a cache twice has no effect.
   */
  @Override
  void close();
}
