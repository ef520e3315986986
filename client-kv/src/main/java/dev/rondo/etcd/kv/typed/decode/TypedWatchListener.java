package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.kv.typed.TypedListener;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decodes the changes of a watch for a typed listener. */
public final class TypedWatchListener<T> implements WatchListener {
  private static final Logger log = LoggerFactory.getLogger(TypedWatchListener.class);

  private final ChangeDelivery<T> delivery;
  private volatile @Nullable Watch watch; // null until the application can close it

  public TypedWatchListener(TypedKeys<T> keys, TypedListener<T> listener) {
    this.delivery = new ChangeDelivery<>(keys, listener, this::isClosed);
  }

  /** Takes note of the watch, so that closing it ends a batch early, and returns it. */
  public Watch of(Watch created) {
    watch = created;
    return created;
  }

  private boolean isClosed() {
    Watch known = watch;
    return known != null && known.state() == WatchState.CLOSED;
  }

  @Override
  public void onBatch(WatchBatch batch) {
    for (WatchEvent event : batch.events()) {
      if (event instanceof WatchEvent.Put put) {
        delivery.put(put.kv()).ifPresent(this::skip);
      } else if (event instanceof WatchEvent.Delete delete) {
        delivery.delete(delete.key(), delete.revision());
      }
    }
  }

  private void skip(DecodingException failure) {
    log.warn("a typed watch skips a change that it cannot decode: {}", failure.reason());
    delivery.undecodable(failure);
  }

  @Override
  public void onEnd(WatchEnd end) {
    delivery.end(WatchEndedException.of(end));
  }
}
