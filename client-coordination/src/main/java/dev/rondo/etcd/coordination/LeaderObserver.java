package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Implements {@link Election#observe}. Listens to a cache of the election's keys, and calls the
 * application's listener whenever the leader or its value changes.
 */
final class LeaderObserver implements CacheListener {
  private final QueueRole role;
  private final Consumer<Optional<KeyValue>> listener;

  // A private copy of the keys, because the cache's contents may be several changes ahead of the
  // change being reported. It needs no lock, because the cache makes one listener call at a time.
  private final Map<Bytes, KeyValue> queue = new LinkedHashMap<>();
  private Optional<KeyValue> last = Optional.empty();

  LeaderObserver(QueueRole role, Consumer<Optional<KeyValue>> listener) {
    this.role = role;
    this.listener = listener;
  }

  @Override
  public void onStart(CacheSnapshot start) {
    queue.putAll(start.map());
    last = leader();
    listener.accept(last);
  }

  @Override
  public void onChange(CacheBatch batch) {
    Revision revision = batch.changes().get(0).revision();
    for (CacheChange change : batch.changes()) {
      if (!batch.isDifference() && !change.revision().equals(revision)) {
        revision = change.revision();
        reportIfChanged();
      }
      if (change instanceof CacheChange.Put put) {
        queue.put(put.key(), put.kv());
      } else {
        queue.remove(change.key());
      }
    }
    reportIfChanged();
  }

  private void reportIfChanged() {
    Optional<KeyValue> now = leader();
    if (!now.equals(last)) {
      last = now;
      listener.accept(now);
    }
  }

  private Optional<KeyValue> leader() {
    return role.queue(queue.values()).stream().findFirst();
  }
}
