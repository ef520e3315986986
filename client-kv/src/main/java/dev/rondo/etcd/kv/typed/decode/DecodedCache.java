package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.kv.typed.TypedListener;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link TypedCache} over a {@link KeyCache}. That alone says what the contents are. A listener
 * of it decodes each value once, and a read that is ahead of the listener decodes for itself.
 */
public final class DecodedCache<T> implements TypedCache<T> {
  private static final Logger log = LoggerFactory.getLogger(DecodedCache.class);

  /** A stored value, and what reads return for it: null if no value of its key was decodable. */
  private record DecodedValue<T>(KeyValue stored, @Nullable T value) {}

  private final TypedKeys<T> keys;
  private final KeyCache cache;
  private final Map<Bytes, DecodedValue<T>> decoded = new ConcurrentHashMap<>(); // by the listener

  private DecodedCache(TypedKeys<T> keys, KeyCache cache) {
    this.keys = keys;
    this.cache = cache;
  }

  /** Returns a typed cache that owns {@code cache}. */
  public static <T> TypedCache<T> over(TypedKeys<T> keys, KeyCache cache) {
    DecodedCache<T> typed = new DecodedCache<>(keys, cache);
    cache.onChange(typed.new Decoding());
    return typed;
  }

  @Override
  public Optional<T> get(String key) {
    return cache.get(keys.key(key)).map(this::valueOf);
  }

  @Override
  public Map<String, T> values() {
    Map<String, T> values = new LinkedHashMap<>();
    for (KeyValue kv : cache.snapshot().map().values()) {
      T value = keys.isNamed(kv.key()) ? valueOf(kv) : null;
      if (value != null) {
        values.put(keys.name(kv.key()), value);
      }
    }
    return Collections.unmodifiableMap(values);
  }

  private @Nullable T valueOf(KeyValue kv) {
    DecodedValue<T> known = decoded.get(kv.key());
    return known != null && known.stored().equals(kv) ? known.value() : decode(kv, logged -> {});
  }

  /** Returns the value, or else the last good one since the key was created. */
  private @Nullable T decode(KeyValue kv, Consumer<DecodingException> onFailure) {
    try {
      return keys.decode(kv);
    } catch (DecodingException e) {
      onFailure.accept(e);
      DecodedValue<T> last = decoded.get(kv.key());
      return last != null && last.stored().createRevision().equals(kv.createRevision())
          ? last.value()
          : null;
    }
  }

  @Override
  public void awaitRevision(Revision revision) {
    cache.awaitRevision(revision);
  }

  @Override
  public Subscription onChange(TypedListener<T> listener) {
    return cache.onChange(ChangeDecoder.forCache(keys, listener, cache));
  }

  @Override
  public KeyCache untyped() {
    return cache;
  }

  @Override
  public void close() {
    cache.close();
    decoded.clear();
  }

  @Override
  public String toString() {
    return "TypedCache[" + keys + ", state=" + cache.state() + "]";
  }

  private final class Decoding implements CacheListener {
    @Override
    public void onStart(CacheSnapshot start) {
      start.map().values().forEach(this::put);
    }

    @Override
    public void onChange(CacheBatch batch) {
      for (CacheChange change : batch.changes()) {
        if (change instanceof CacheChange.Put put) {
          put(put.kv());
        } else {
          decoded.remove(change.key());
        }
      }
    }

    private void put(KeyValue kv) {
      if (keys.isNamed(kv.key())) {
        T value =
            decode(
                kv,
                e -> log.warn("a typed cache keeps the last good value, if any: {}", e.reason()));
        decoded.put(kv.key(), new DecodedValue<>(kv, value));
      }
    }
  }
}
