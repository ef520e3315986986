package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.kv.typed.TypedEntry;
import dev.rondo.etcd.kv.typed.TypedListener;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The implementation of {@link TypedCache}. It reads values from {@link DecodedContents}, and
 * leaves everything else to the underlying {@link KeyCache}.
 */
public final class DecodedCache<T> implements TypedCache<T> {
  private final DecodedContents<T> contents;
  private final KeyCache cache;

  /** Creates a typed cache that owns {@code cache}, whose mirror is {@code contents}. */
  public DecodedCache(DecodedContents<T> contents, KeyCache cache) {
    this.contents = contents;
    this.cache = cache;
  }

  @Override
  public Optional<T> get(String key) {
    Bytes whole = contents.keys().key(key);
    return Optional.ofNullable(readable().get(whole)).map(this::value);
  }

  @Override
  public Map<String, T> values() {
    Map<String, T> values = new LinkedHashMap<>();
    for (DecodedContents.DecodedValue<T> decoded : readable().values()) {
      TypedEntry<T> good = decoded.good();
      try {
        values.put(
            good == null ? contents.keys().name(decoded.stored().key()) : good.key(),
            value(decoded));
      } catch (DecodingException e) {
        contents.keys().skipOrThrow(decoded.stored(), e);
      }
    }
    return Collections.unmodifiableMap(values);
  }

  /**
   * Returns the last good value. If there is none, decodes the stored value again, so that each
   * caller gets an exception with its own stack trace.
   */
  private T value(DecodedContents.DecodedValue<T> decoded) {
    TypedEntry<T> good = decoded.good();
    return good == null
        ? DecodingException.decodeEntry(contents.keys().codec(), decoded.stored())
        : good.value();
  }

  private Map<Bytes, DecodedContents.DecodedValue<T>> readable() {
    cache.snapshot(); // throws if the cache is not loaded yet
    Map<Bytes, DecodedContents.DecodedValue<T>> values = contents.values();
    cache.snapshot(); // throws if closed or ended, in which case values may be cleared
    return values;
  }

  @Override
  public void awaitRevision(Revision revision) {
    cache.awaitRevision(revision);
  }

  @Override
  public Subscription onChange(TypedListener<T> listener) {
    return new TypedCacheListener<>(contents, cache, listener).subscribe();
  }

  @Override
  public KeyCache untyped() {
    return cache;
  }

  @Override
  public void close() {
    cache.close();
  }

  @Override
  public String toString() {
    return "TypedCache[" + contents.keys() + ", state=" + cache.state() + "]";
  }
}
