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

/** Finds the leader in a cache of an election's queue, and reports each change. */
final class LeaderObserver implements CacheListener {
  private final QueueRole role;
  private final Consumer<Optional<KeyValue>> listener;

  // The cache makes one call at a time. Its own contents may be several changes ahead.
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
