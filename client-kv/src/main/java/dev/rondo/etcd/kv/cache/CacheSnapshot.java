package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;

/**
 * The contents of a cached range at one revision. A snapshot is immutable and thread-safe, and
 * stays valid after the cache has changed or has been closed.
 *
 * <p>Taking a snapshot is cheap, because nothing is copied. The snapshot and the cache share the
 * memory for all keys that have not changed since.
 */
public interface CacheSnapshot {
  /**
   * Returns the revision of this snapshot. The snapshot includes all changes to the range up to and
   * including this revision, and no later changes.
   */
  Revision revision();

  /**
   * Returns all key-value pairs, sorted by key as etcd sorts them (by unsigned bytes). The map and
   * its views are immutable, and throw an {@link UnsupportedOperationException} if you try to
   * modify them.
   *
   * <p>The map differs from a {@link java.util.TreeMap} in two ways. {@code size()} of a submap
   * does not have to count the entries. And if you pass a submap a bound that is outside its range,
   * the bound is clipped to that range instead of being rejected.
   */
  NavigableMap<Bytes, KeyValue> map();

  /** Returns the key-value pair of a UTF-8 key; empty if the key does not exist. */
  default Optional<KeyValue> get(String key) {
    return get(Bytes.utf8(Objects.requireNonNull(key, "key")));
  }

  /** Returns the key-value pair of a key; empty if the key does not exist. */
  Optional<KeyValue> get(Bytes key);
}
