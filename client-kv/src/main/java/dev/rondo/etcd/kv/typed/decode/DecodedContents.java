package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.time.BackgroundCodec;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.sync.CacheMirror;
import dev.rondo.etcd.kv.typed.TypedEntry;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The decoded values of a cache. The cache writes them, and any thread reads them. */
public final class DecodedContents<T> implements CacheMirror {
  private static final Logger log = LoggerFactory.getLogger(DecodedContents.class);

  /**
   * What a stored value has become.
   *
   * @param good the last value of the key that could be decoded; null if there was none
   * @param failure null if {@code good} is the stored value
   */
  record DecodedValue<T>(
      KeyValue stored, @Nullable TypedEntry<T> good, @Nullable DecodingException failure) {}

  private final TypedKeys<T> keys;
  private final BackgroundCodec<T> codec;
  private final TypedKeys<T> decoder; // with that codec, so only for apply
  private volatile TreePMap<Bytes, DecodedValue<T>> values = TreePMap.empty();

  /** Creates empty contents. To be called by the thread that opens the cache. */
  public DecodedContents(TypedKeys<T> keys, Calls calls) {
    this.keys = keys;
    this.codec =
        new BackgroundCodec<>(
            keys.codec(), keys.range(), calls.scheduler(), calls.settings().timeout());
    this.decoder = new TypedKeys<>(keys.prefix(), codec, keys.onUndecodable(), null);
  }

  @Override
  public BackgroundCodec<T> codec() {
    return codec;
  }

  TypedKeys<T> keys() {
    return keys;
  }

  /** Returns all keys at one revision. */
  Map<Bytes, DecodedValue<T>> values() {
    return values;
  }

  @Override
  public void apply(List<CacheChange> changes) {
    TreePMap<Bytes, DecodedValue<T>> after = values;
    for (CacheChange change : changes) {
      if (change instanceof CacheChange.Put put && keys.isNamed(put.key())) {
        after = after.plus(put.key(), decode(put.kv(), after.get(put.key())));
      } else {
        after = after.minus(change.key());
      }
    }
    values = after;
  }

  @Override
  public void clear() {
    values = TreePMap.empty();
  }

  private DecodedValue<T> decode(KeyValue kv, @Nullable DecodedValue<T> before) {
    try {
      return new DecodedValue<>(kv, decoder.entry(kv), null);
    } catch (DecodingException e) {
      log.warn(
          "a typed cache ignores an undecodable value, and keeps the key's last good value if there"
              + " is one: {}",
          e.reason());
      // A difference leaves out that a key was deleted and created again.
      return before != null && before.stored().createRevision().equals(kv.createRevision())
          ? new DecodedValue<>(kv, before.good(), e)
          : new DecodedValue<>(kv, null, e);
    }
  }
}
