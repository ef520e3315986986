package dev.rondo.etcd.kv.typed;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.KeyCache;
import java.util.Map;
import java.util.Optional;

/**
 * A local copy of a typed view: a {@link KeyCache} whose values are decoded when they arrive, on a
 * thread of the client. Safe for use by many threads, which share the decoded objects, so these
 * should be immutable.
 *
 * <p>A value that cannot be decoded is logged with its key. That key then keeps the last value that
 * this cache could decode, or is missing if there was none. Other keys are not affected.
 *
 * <p>Reads throw as {@link KeyCache#snapshot} does if the cache has ended or is not loaded yet.
 *
 * @param <T> the type of the values
 */
public interface TypedCache<T> extends AutoCloseable {
  /** Returns the value of a key, without a call to etcd; empty if the key does not exist. */
  Optional<T> get(String key);

  /** Returns a copy of all keys and values at one revision, in etcd's order. */
  Map<String, T> values();

  /** Waits as {@link KeyCache#awaitRevision} does, so that reads include a write. */
  void awaitRevision(Revision revision);

  /**
   * Calls {@code listener} with each current value, and then with each change. It hears of all
   * deletions, also after a compaction, but may miss intermediate values; see {@link
   * CacheListener}.
   */
  Subscription onChange(TypedListener<T> listener);

  /** Returns the cache of the encoded values, which has the state and the staleness. */
  KeyCache untyped();

  /** Closes the cache. Closing it again has no effect. */
  @Override
  void close();
}
