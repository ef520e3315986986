package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.BackgroundCodec;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.observer.RedactedException;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.sync.CacheMirror;
import dev.rondo.etcd.kv.typed.TypedEntry;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  private final Scheduler scheduler;
  private volatile TreePMap<Bytes, DecodedValue<T>> values = TreePMap.empty();

  // The keys that have their last good value in place of the stored one, and since when, oldest
  // first. Only apply uses the map; other threads read its first value from outdatedSince.
  private final Map<Bytes, Long> outdated = new LinkedHashMap<>();
  private volatile @Nullable Long outdatedSince;

  /**
   * Creates empty contents. Must be called on the thread that opens the cache, so that {@link
   * BackgroundCodec} can detect whether that thread is in a static initializer.
   */
  public DecodedContents(TypedKeys<T> keys, Calls calls) {
    this.keys = keys;
    this.scheduler = calls.scheduler();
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
      Bytes key = change.key();
      DecodedValue<T> decoded =
          change instanceof CacheChange.Put put && keys.isRecord(put.kv())
              ? decode(put.kv(), after.get(key))
              : null;
      after = decoded == null ? after.minus(key) : after.plus(key, decoded);
      if (decoded != null && decoded.good() != null && decoded.failure() != null) {
        outdated.putIfAbsent(key, scheduler.nanoTime());
      } else {
        outdated.remove(key);
      }
    }
    values = after;
    outdatedSince = outdated.isEmpty() ? null : outdated.values().iterator().next();
  }

  @Override
  public Optional<Duration> outdatedFor() {
    Long since = outdatedSince;
    return since == null ? Optional.empty() : Optional.of(scheduler.since(since));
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
          "a typed cache cannot decode a value, and is stale or fails to read that key until the"
              + " value changes: {}. Correct the stored entry or the codec",
          e.reason(),
          RedactedException.forLog(e.thrown()));
      // Keep the last good value only if the key has not been deleted and created again. A
      // difference batch hides such a deletion, so compare the create revisions.
      return before != null && before.stored().createRevision().equals(kv.createRevision())
          ? new DecodedValue<>(kv, before.good(), e)
          : new DecodedValue<>(kv, null, e);
    }
  }
}
