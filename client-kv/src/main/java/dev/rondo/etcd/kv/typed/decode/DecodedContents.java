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

/**
 * The decoded values of a typed cache. The underlying cache updates them through {@link
 * CacheMirror}, and any thread may read them.
 */
public final class DecodedContents<T> implements CacheMirror {
  private static final Logger log = LoggerFactory.getLogger(DecodedContents.class);

  /**
   * The result of decoding one key's stored value.
   *
   * @param good the key's last value that could be decoded; null if there was none
   * @param failure why {@code stored} could not be decoded; null if {@code good} is its decoded
   *     form
   */
  record DecodedValue<T>(
      KeyValue stored, @Nullable TypedEntry<T> good, @Nullable DecodingException failure) {}

  private final TypedKeys<T> keys;
  private final BackgroundCodec<T> codec;
  private final TypedKeys<T> decoder; // uses the background codec, so only for apply
  private volatile TreePMap<Bytes, DecodedValue<T>> values = TreePMap.empty();

  /**
   * Creates empty contents. Must be called on the thread that opens the cache, so that {@link
   * BackgroundCodec} can detect whether that thread is in a static initializer.
   */
  public DecodedContents(TypedKeys<T> keys, Calls calls) {
    this.keys = keys;
    this.codec =
        new BackgroundCodec<>(
            keys.codec(), keys.range(), calls.scheduler(), calls.settings().timeout());
    this.decoder =
        new TypedKeys<>(keys.prefix(), codec, keys.onUndecodable(), keys.lockKeys(), null);
  }

  @Override
  public BackgroundCodec<T> codec() {
    return codec;
  }

  TypedKeys<T> keys() {
    return keys;
  }

  /** Returns an immutable map of all keys at one revision. */
  Map<Bytes, DecodedValue<T>> values() {
    return values;
  }

  @Override
  public void apply(List<CacheChange> changes) {
    TreePMap<Bytes, DecodedValue<T>> after = values;
    for (CacheChange change : changes) {
      if (change instanceof CacheChange.Put put && keys.isRecord(put.kv())) {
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
              + " is one: {}. Correct the stored entry or the codec",
          e.reason());
      // Keep the last good value only if the key has not been deleted and created again. A
      // difference batch hides such a deletion, so compare the create revisions.
      return before != null && before.stored().createRevision().equals(kv.createRevision())
          ? new DecodedValue<>(kv, before.good(), e)
          : new DecodedValue<>(kv, null, e);
    }
  }
}
