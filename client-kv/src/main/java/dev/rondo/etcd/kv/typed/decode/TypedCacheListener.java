package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.runtime.NamedSubscription;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.CacheSubscription;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.typed.TypedEntry;
import dev.rondo.etcd.kv.typed.TypedListener;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link TypedListener} to a {@link CacheListener}. Where possible, it reuses the values
 * that the cache has already decoded.
 */
final class TypedCacheListener<T> implements CacheListener {
  private final DecodedContents<T> contents;
  private final KeyCache cache;
  private final ChangeDelivery<T> delivery;
  private volatile boolean isRemoved;

  TypedCacheListener(DecodedContents<T> contents, KeyCache cache, TypedListener<T> listener) {
    this.contents = contents;
    this.cache = cache;
    this.delivery = new ChangeDelivery<>(contents.keys(), listener, this::isClosed);
  }

  Subscription subscribe() {
    CacheSubscription added = cache.onChange(this);
    return new NamedSubscription(
        "cache changes",
        () -> {
          isRemoved = true;
          added.close();
        });
  }

  private boolean isClosed() {
    return isRemoved || cache.state() == CacheState.CLOSED;
  }

  @Override
  public void onStart(CacheSnapshot start) {
    start.map().values().forEach(kv -> put(kv, Revision.NONE));
  }

  @Override
  public void onChange(CacheBatch batch) {
    for (CacheChange change : batch.changes()) {
      if (change instanceof CacheChange.Put put) {
        put(put.kv(), put.prevKv().map(KeyValue::modRevision).orElse(Revision.NONE));
      } else {
        delivery.delete(change.key(), change.revision());
      }
    }
  }

  /**
   * Delivers a put. {@code known} is the mod revision of the key's previous value as far as the
   * listener knows, or {@link Revision#NONE} if the key is new to the listener.
   */
  private void put(KeyValue kv, Revision known) {
    DecodedContents.DecodedValue<T> latest = contents.values().get(kv.key());
    TypedEntry<T> good = latest == null ? null : latest.good();
    if (latest != null && latest.stored().equals(kv)) {
      if (latest.failure() != null) {
        undecodable(latest.failure(), good, known);
      } else if (good != null) {
        delivery.put(good);
      }
    } else { // the cache has moved past this value, so decode it again
      delivery.put(kv).ifPresent(failure -> undecodable(failure, good, known));
    }
  }

  /**
   * Reports an undecodable value. The cache serves the older value {@code kept} in its place, so if
   * the listener has not received {@code kept} yet, it is delivered first.
   */
  private void undecodable(
      DecodingException failure, @Nullable TypedEntry<T> kept, Revision known) {
    if (kept != null
        && kept.modRevision().compareTo(known) > 0
        && kept.modRevision().compareTo(failure.modRevision()) < 0) {
      delivery.put(kept);
    }
    delivery.undecodable(failure);
  }

  @Override
  public void onEnd(CacheEnd end) {
    cache.endException().ifPresent(delivery::end);
  }
}
