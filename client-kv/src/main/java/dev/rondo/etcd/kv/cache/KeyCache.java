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
 * A local, in-memory copy of a range of keys. The cache reads the range at one revision, and then
 * keeps it up to date with a watch until you close the cache. Reading from the cache sends no
 * request and takes no lock. Thread-safe.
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
 * <p><b>Consistency.</b> Reads return the range as it was in etcd at {@link #revision}. The cache
 * applies each revision atomically, so you see either all changes of a transaction or none of them.
 * A read never shows an older revision than an earlier read, unless etcd has been restored from a
 * backup. The contents may lag slightly behind etcd. To read your own write, pass its revision to
 * {@link #awaitRevision}.
 *
 * <p><b>Disconnects and compactions.</b> The cache recovers from both by itself. If etcd has
 * compacted changes that the cache missed, the cache reads the whole range again and applies the
 * difference in one step. Until it has recovered, reads return the previous contents. {@link
 * #state}, {@link #staleness} and {@link #disconnectedFor} tell you whether the contents may be out
 * of date.
 *
 * <p><b>When a cache ends.</b> A cache <i>ends</i> if it can no longer be kept up to date, for
 * example because the range has outgrown the size limits. {@link CacheEnd} lists all reasons. From
 * then on, reads throw a {@link CacheEndedException} instead of returning outdated contents.
 * Snapshots that you took earlier stay valid.
 */
public interface KeyCache extends AutoCloseable {
  /** Returns the cached range of keys. */
  KeyRange range();

  /**
   * Returns the current contents of the whole range. A snapshot does not receive later changes, so
   * call this method again whenever you need current data, for example once for each request that
   * your application handles.
   *
   * @throws CacheEndedException if the cache has ended
   * @throws EtcdException with code {@code CLOSED} if the cache has been closed, or with code
   *     {@code UNAVAILABLE} if it was opened with {@link CacheOptions#keepTrying()} and is not
   *     loaded yet
   */
  CacheSnapshot snapshot();

  /** Encodes {@code key} in UTF-8, and looks it up with {@link #get(Bytes)}. */
  default Optional<KeyValue> get(String key) {
    return get(Bytes.utf8(Objects.requireNonNull(key, "key")));
  }

  /**
   * Returns the cached key-value pair of a key, or empty if the key does not exist or is outside
   * the cached range.
   *
   * @throws CacheEndedException if the cache has ended
   * @throws EtcdException with code {@code CLOSED} if the cache has been closed, or with code
   *     {@code UNAVAILABLE} if it was opened with {@link CacheOptions#keepTrying()} and is not
   *     loaded yet
   */
  Optional<KeyValue> get(Bytes key);

  /**
   * Returns the revision up to which the cache has applied all changes to its range. This revision
   * can be lower than etcd's current revision even if the contents are up to date. It advances when
   * the range changes, when etcd sends a progress notification, and while a caller is waiting in
   * {@link #awaitRevision} or {@link #whenAtLeast}.
   *
   * @throws CacheEndedException if the cache has ended
   * @throws EtcdException with code {@code CLOSED} if the cache has been closed, or with code
   *     {@code UNAVAILABLE} if it was opened with {@link CacheOptions#keepTrying()} and is not
   *     loaded yet
   */
  Revision revision();

  /**
   * Blocks until the cache has reached at least {@code revision}, and returns its contents. If you
   * pass the revision of a write, the snapshot reflects that write. This works even if nothing in
   * the range changes, because the cache then asks etcd for its current revision.
   *
   * @throws EtcdException with code {@code DEADLINE_EXCEEDED} if the cache does not reach the
   *     revision within the client's call timeout, for example because the revision does not exist
   *     yet
   * @throws CacheEndedException if the cache has ended
   */
  CacheSnapshot awaitRevision(Revision revision);

  /**
   * The asynchronous form of {@link #awaitRevision}. If the cache has already reached {@code
   * revision}, the returned future is complete. Otherwise it completes on the {@linkplain
   * dev.rondo.etcd.kv.KvClient#executor client's executor}. Cancel the future to stop waiting.
   */
  CompletableFuture<CacheSnapshot> whenAtLeast(Revision revision);

  /**
   * Adds a listener. The listener first receives the current contents in {@link
   * CacheListener#onStart}, and then batches of changes, until the returned subscription is closed
   * or the cache ends.
   *
   * @throws CacheEndedException if the cache has ended
   * @throws EtcdException with code {@code CLOSED} if the cache has been closed
   */
  CacheSubscription onChange(CacheListener listener);

  /** Returns the current state of the cache. */
  CacheState state();

  /**
   * Returns how long ago the cache was last known to be up to date. The cache has applied all
   * changes that were made before that time.
   *
   * <p>To confirm that the cache is up to date, the client regularly sends etcd a small read, the
   * <i>watch heartbeat</i>. The staleness is therefore normally at most about one heartbeat
   * interval, which is 1 s by default. It grows while no member confirms that the cache is up to
   * date, while changes are delayed by the network, and while the cache is catching up or
   * reloading. For a typed cache, it also grows while the cache returns a key's last good value in
   * place of a value that it cannot decode.
   */
  Duration staleness();

  /**
   * Calls {@code listener} after each future state change, on the {@linkplain
   * dev.rondo.etcd.kv.KvClient#executor client's executor}. The current state is not reported. To
   * avoid missing a state, register the listener first, and then read {@link #state}.
   */
  Subscription onStateChange(Consumer<CacheState> listener);

  /**
   * Returns how long the cache has been disconnected or reloading its range, or empty if it is
   * neither.
   */
  Optional<Duration> disconnectedFor();

  /**
   * Returns the error with which a cache that was opened with {@link CacheOptions#keepTrying()}
   * last failed to read or watch its range. The result is empty once a retry has succeeded, and
   * always empty for a cache without that option.
   */
  Optional<EtcdException> lastFailure();

  /**
   * Returns why the cache has ended, or empty if it has not. Closing the cache does not count as an
   * end.
   */
  Optional<CacheEnd> end();

  /**
   * Returns the exception that reads throw after the cache has {@linkplain #end ended}, or empty if
   * it has not ended.
   */
  Optional<CacheEndedException> endException();

  /**
   * Closes the cache and releases its contents. Never blocks, and may be called from a listener.
   * Closing a cache twice has no effect.
   */
  @Override
  void close();
}
