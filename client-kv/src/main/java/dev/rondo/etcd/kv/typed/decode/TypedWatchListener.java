package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.balancer.observer.RedactedException;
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

/**
 * Adapts a {@link TypedListener} to a {@link WatchListener}, by decoding the value of each change.
 */
public final class TypedWatchListener<T> implements WatchListener {
  private static final Logger log = LoggerFactory.getLogger(TypedWatchListener.class);

  private final ChangeDelivery<T> delivery;
  private volatile @Nullable Watch watch; // null until the watch has been created

  public TypedWatchListener(TypedKeys<T> keys, TypedListener<T> listener) {
    this.delivery = new ChangeDelivery<>(keys, listener, this::isClosed);
  }

  /**
   * Remembers and returns the watch that this listener belongs to. If the application closes the
   * watch in the middle of a batch, the remaining changes are then not delivered.
   */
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
    log.warn(
        "a typed watch skips a change that it cannot decode: {}. Correct the stored entry or the"
            + " codec",
        failure.reason(),
        RedactedException.forLog(failure.thrown()));
    delivery.undecodable(failure);
  }

  @Override
  public void onEnd(WatchEnd end) {
    delivery.end(WatchEndedException.of(end));
  }
}
