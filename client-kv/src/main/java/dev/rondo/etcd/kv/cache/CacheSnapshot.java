package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;

/**
 * The contents of a cached range at one revision. Immutable, and valid even after the cache has
 * changed or was closed. Taking a snapshot copies nothing, and a snapshot shares most of its memory
 * with the cache while the cache changes little.
 */
public interface CacheSnapshot {
  /**
   * Returns the revision of this snapshot. It has all changes of the range up to this revision, and
   * none after it.
   */
  Revision revision();

  /**
   * Returns all keys in etcd's order: byte by byte, unsigned. The map and its views are immutable,
   * and throw an {@link UnsupportedOperationException} on changes. Unlike in {@link
   * java.util.TreeMap}, the size of a submap is known without counting, and bounds outside a
   * submap's range are clipped to it instead of being refused.
   */
  NavigableMap<Bytes, KeyValue> map();

  /** Returns the key-value pair of a UTF-8 key; empty if the key does not exist. */
  default Optional<KeyValue> get(String key) {
    return get(Bytes.utf8(Objects.requireNonNull(key, "key")));
  }

  /** Returns the key-value pair of a key; empty if the key does not exist. */
  Optional<KeyValue> get(Bytes key);
}
