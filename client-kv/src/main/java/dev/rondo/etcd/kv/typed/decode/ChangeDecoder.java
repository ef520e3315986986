package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheEndedException;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.typed.TypedChange;
import dev.rondo.etcd.kv.typed.TypedListener;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes changes on to a typed listener one by one, so that one failure costs one change. */
public final class ChangeDecoder<T> {
  private static final Logger log = LoggerFactory.getLogger(ChangeDecoder.class);

  private final TypedKeys<T> keys;
  private final TypedListener<T> listener;
  private final Consumer<DecodingException> warning;

  private ChangeDecoder(
      TypedKeys<T> keys, TypedListener<T> listener, Consumer<DecodingException> warning) {
    this.keys = keys;
    this.listener = Objects.requireNonNull(listener, "listener");
    this.warning = warning;
  }

  /** Returns the listener for a watch of the view's range. */
  public static <T> WatchListener forWatch(TypedKeys<T> keys, TypedListener<T> listener) {
    ChangeDecoder<T> decoder =
        new ChangeDecoder<>(
            keys, listener, e -> log.warn("a typed watch skips a change: {}", e.reason()));
    return new WatchListener() {
      @Override
      public void onBatch(WatchBatch batch) {
        for (WatchEvent event : batch.events()) {
          if (event instanceof WatchEvent.Put put) {
            decoder.put(put.kv());
          } else if (event instanceof WatchEvent.Delete delete) {
            decoder.delete(delete.key(), delete.revision());
          }
        }
      }

      @Override
      public void onEnd(WatchEnd end) {
        listener.onEnd(WatchEndedException.of(end));
      }
    };
  }

  /** Returns a listener for the view's cache, which logs undecodable values itself. */
  static <T> CacheListener forCache(TypedKeys<T> keys, TypedListener<T> listener, KeyCache cache) {
    ChangeDecoder<T> decoder = new ChangeDecoder<>(keys, listener, logged -> {});
    return new CacheListener() {
      @Override
      public void onStart(CacheSnapshot start) {
        start.map().values().forEach(decoder::put);
      }

      @Override
      public void onChange(CacheBatch batch) {
        for (CacheChange change : batch.changes()) {
          if (change instanceof CacheChange.Put put) {
            decoder.put(put.kv());
          } else {
            decoder.delete(change.key(), change.revision());
          }
        }
      }

      @Override
      public void onEnd(CacheEnd end) {
        try {
          cache.snapshot(); // throws the reason as an exception
        } catch (CacheEndedException reason) {
          listener.onEnd(reason);
        }
      }
    };
  }

  private void put(KeyValue kv) {
    if (!keys.isNamed(kv.key())) {
      return;
    }
    try {
      deliver(kv.key(), Optional.of(keys.decode(kv)), kv.modRevision());
    } catch (DecodingException e) {
      warning.accept(e);
      call(kv.modRevision(), () -> listener.onUndecodable(e));
    }
  }

  private void delete(Bytes key, Revision revision) {
    if (keys.isNamed(key)) {
      deliver(key, Optional.empty(), revision);
    }
  }

  private void deliver(Bytes key, Optional<T> value, Revision revision) {
    call(revision, () -> listener.onChange(new TypedChange<>(keys.name(key), value, revision)));
  }

  private static void call(Revision revision, Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) { // as for the listeners of batches
      log.warn("skipping a change of revision {}, at which a listener failed", revision, e);
    }
  }
}
