package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.observed.ListenerCalls;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import dev.rondo.etcd.coordination.mirror.QueueSource.Contenders;
import dev.rondo.etcd.kv.cache.CacheSubscription;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Implements {@link Election#observe}. Watches the election's keys, and calls the application's
 * listener whenever the leader or its value changes. It keeps only the candidates' keys, whereas a
 * cache would also load and keep all other keys under the name.
 */
final class LeaderObserver implements WatchListener {
  private final QueueRole role;
  private final Consumer<Optional<KeyValue>> listener;
  private final Revision start;
  private volatile boolean isClosed;

  // Confined to the serial executor on which the watch calls this listener.
  private final Map<Bytes, KeyValue> queue = new LinkedHashMap<>();
  private Optional<KeyValue> last = Optional.empty();
  private boolean isStarted;

  private LeaderObserver(QueueRole role, Revision start, Consumer<Optional<KeyValue>> listener) {
    this.role = role;
    this.start = start;
    this.listener = listener;
  }

  /** Blocks until the current leader is known, and starts to call {@code listener}. */
  static CacheSubscription start(
      Recipes recipes, QueueRole role, Consumer<Optional<KeyValue>> listener) {
    Contenders now = QueueReader.read(recipes, role, Integer.MAX_VALUE);
    var observer = new LeaderObserver(role, now.revision(), listener);
    observer.put(now.keys());
    var callbacks = new SerialExecutor(recipes.callbacks());
    Watch watch =
        recipes
            .kv()
            .with(call -> call.executor(callbacks))
            .watch(
                role.keys(),
                options -> options.startRevision(now.revision().next()).resyncWhenCompacted(),
                observer);
    callbacks.execute(observer::reportFirst);
    return () -> {
      observer.isClosed = true;
      watch.close();
    };
  }

  @Override
  public void onBatch(WatchBatch batch) {
    reportFirst();
    List<WatchEvent> events = batch.events();
    for (int next = 1; next <= events.size(); next++) {
      WatchEvent event = events.get(next - 1);
      if (apply(event)
          && (next == events.size() || !events.get(next).revision().equals(event.revision()))) {
        report(event.revision(), false);
      }
    }
  }

  /** Applies an event. Returns whether it was a change, or the last page of a resync. */
  private boolean apply(WatchEvent event) {
    if (event instanceof WatchEvent.Resynced page) {
      if (page.isFirst()) {
        queue.clear();
      }
      put(page.kvs());
      return page.isLast();
    }
    if (event instanceof WatchEvent.Put put) {
      queue.remove(put.key()); // the put may have detached the key from its lease
      put(List.of(put.kv()));
    } else if (event instanceof WatchEvent.Delete delete) {
      queue.remove(delete.key());
    }
    return event instanceof WatchEvent.Change;
  }

  private void put(List<KeyValue> keys) {
    role.queue(keys).forEach(kv -> queue.put(kv.key(), kv));
  }

  private void reportFirst() {
    if (!isStarted) {
      isStarted = true;
      report(start, true);
    }
  }

  private void report(Revision revision, boolean evenIfUnchanged) {
    Optional<KeyValue> now = role.queue(queue.values()).stream().findFirst();
    if (!isClosed && (evenIfUnchanged || !now.equals(last))) {
      last = now;
      ListenerCalls.runOrSkip("a change", revision, () -> listener.accept(now));
    }
  }
}
