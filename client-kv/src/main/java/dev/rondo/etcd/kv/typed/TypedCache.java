package dev.rondo.etcd.kv.typed;

import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.KeyCache;
import java.util.Map;
import java.util.Optional;

/**
 * A local, in-memory copy of the keys of a typed view ({@code TypedKv}), with decoded values. It is
 * a {@link KeyCache} that decodes each value when it arrives, on one of the client's threads.
 *
 * <pre>{@code
 * try (var flags = kv.typed("flags/", Codec.utf8()).cache()) {
 *   String checkout = flags.get("checkout").orElse("off"); // the key flags/checkout
 * }
 * }</pre>
 *
 * <p>Thread-safe. All readers share the decoded objects, so your value type should be immutable.
 *
 * <p>If a value cannot be decoded, the client logs a warning with its key. The key then keeps the
 * last value that this cache could decode. Until the key is corrected or deleted, the {@linkplain
 * #untyped underlying cache} is {@code STALE}, and its staleness grows. If the key has no last good
 * value, reading it throws a {@link DecodingException}.
 *
 * <p>If the cache is closed, has ended or is not loaded yet, reads throw the same exceptions as
 * {@link KeyCache#snapshot}.
 *
 * @param <T> the type of the values
 */
public interface TypedCache<T> extends AutoCloseable {
  /**
   * Returns the cached value of a key, or empty if the key does not exist. This sends no request to
   * etcd.
   *
   * @param key the key without the view's prefix
   * @throws DecodingException if the value cannot be decoded, and the key has no last good value
   */
  Optional<T> get(String key);

  /**
   * Returns an immutable copy of all keys and values at one revision, sorted by key as etcd sorts
   * them. The keys do not include the view's prefix.
   *
   * @throws DecodingException if {@link #get} throws for any key, unless the cache was opened from
   *     a view that skips undecodable values
   */
  Map<String, T> values();

  /**
   * Blocks until the cache has reached at least {@code revision}. Pass the revision of a write to
   * make sure that later reads reflect that write. See {@link KeyCache#awaitRevision} for the
   * timeout and the exceptions.
   */
  void awaitRevision(Revision revision);

  /**
   * Adds a listener, which first receives each current value, and then each change. The listener
   * may miss intermediate values, as described for {@link CacheListener}. However, if a key that
   * the listener has been told about no longer exists, the listener always receives a delete, even
   * if etcd has compacted the deletion.
   */
  Subscription onChange(TypedListener<T> listener);

  /**
   * Returns the underlying cache of the encoded values. Use it to get the cache's state and
   * staleness.
   */
  KeyCache untyped();

  /** Closes the cache. Closing it again has no effect. */
  @Override
  void close();
}
