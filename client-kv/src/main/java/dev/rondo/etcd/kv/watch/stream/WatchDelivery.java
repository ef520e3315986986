package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.DefaultEndHandler;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.balancer.observer.RedactedException;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the {@link WatchBuffer} of a watch, and delivers the buffered batches to the watch's
 * listener, followed by the reason if the watch ends. If the watch has no listener, this class only
 * signals that there is something to take from the buffer. Thread-safe.
 */
final class WatchDelivery {
  private static final Logger log = LoggerFactory.getLogger(WatchDelivery.class);

  private final @Nullable WatchListener listener; // null for an iterator or a subscription
  private final Calls calls;
  private final KeyRange keys; // including the namespace prefix
  private final WatchBuffer buffer;
  private @Nullable SerialExecutor callbacks; // null before the first callback; guarded by this
  private volatile boolean isClosed; // by the application
  private volatile Runnable available = () -> {};

  WatchDelivery(WatchBuffer buffer, @Nullable WatchListener listener, Calls calls, KeyRange keys) {
    this.listener = listener;
    this.calls = calls;
    this.keys = keys;
    this.buffer = buffer;
  }

  private synchronized SerialExecutor callbacks() {
    if (callbacks == null) {
      callbacks =
          new SerialExecutor(
              calls.executor(), "the listener of a watch", RedactedException::forLog);
    }
    return callbacks;
  }

  WatchBuffer buffer() {
    return buffer;
  }

  /** Returns the watched range, including the namespace prefix. */
  KeyRange keys() {
    return keys;
  }

  /** Returns the time on the connection's clock. */
  long now() {
    return calls.scheduler().nanoTime();
  }

  /** See {@link WatchHandle#onAvailable}. */
  void onAvailable(Runnable action) {
    available = action;
  }

  boolean hasListener() {
    return listener != null;
  }

  /** See {@link HintListener}. */
  boolean isForHints() {
    return listener instanceof HintListener;
  }

  boolean isForCache() {
    return listener instanceof RevisionListener;
  }

  /** See {@link RevisionListener#keepsTrying}. */
  boolean keepsTrying() {
    return listener instanceof RevisionListener cache && cache.keepsTrying();
  }

  /**
   * Advances the watch's revision past revisions that contain nothing to deliver. Only a cache is
   * notified; see {@link RevisionListener}.
   */
  void skipTo(Revision revision, ResponseHeader header) {
    if (listener instanceof RevisionListener) {
      buffer.offerNotice(new WatchEvent.Progress(revision), header);
    } else {
      buffer.upTo(revision);
    }
  }

  /**
   * Tells the listener of a cache that an attempt has failed; see {@link
   * RevisionListener#onFailure}.
   */
  void failed(EtcdException failure) {
    if (listener instanceof RevisionListener cache) {
      callbacks().execute(() -> cache.onFailure(failure));
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /**
   * Stops the delivery, and discards the buffered batches. Returns false if the delivery was
   * already closed.
   */
  synchronized boolean close() {
    boolean isFirst = !isClosed;
    isClosed = true;
    buffer.close();
    return isFirst;
  }

  /** Reports that the watch has ended, after the buffered batches have been delivered. */
  void end(WatchEnd reason) {
    buffer.end(reason);
    if (listener != null) {
      callbacks().execute(() -> deliverEnd(listener, reason));
    } else {
      available.run();
    }
  }

  /** Delivers the batch that has just been added to the buffer. */
  void batchAdded() {
    if (listener != null) {
      callbacks().execute(() -> deliverNext(listener));
    } else {
      available.run();
    }
  }

  private void deliverNext(WatchListener to) {
    WatchBatch batch = buffer.take();
    if (batch == null) {
      return;
    }
    try {
      to.onBatch(batch);
    } catch (Throwable e) {
      log.warn(
          "the listener of a watch failed on the batch with revisions {} to {}, and may have"
              + " skipped some of its {} events; use forEachEvent, which continues with the next"
              + " event after an exception",
          batch.events().get(0).revision(),
          batch.revision(),
          batch.events().size(),
          RedactedException.forLog(e));
      to.onError(e); // if onError throws, the executor logs that exception
    } finally {
      buffer.release();
    }
  }

  private void deliverEnd(WatchListener to, WatchEnd reason) {
    if (isClosed()) {
      return;
    }
    try {
      boolean isUnhandled = DefaultEndHandler.isReachedBy(() -> to.onEnd(reason));
      if (isUnhandled && !(reason instanceof WatchEnd.ConnectionClosed)) {
        reportUnhandled(reason);
      }
    } catch (Throwable e) {
      log.warn(
          "the listener of a watch failed in onEnd; correct that method",
          RedactedException.forLog(e));
      to.onError(e);
    }
  }

  private void reportUnhandled(WatchEnd reason) {
    WatchEndedException ended = WatchEndedException.of(reason);
    String warning =
        "the watch of %s has ended, and delivers no more changes: %s%s"
            .formatted(keys, ended.reason(), extraAdvice(reason));
    calls.reportUnhandledEnd("watch", ended.code(), warning);
  }

  /** For all reasons other than a rejection, the exception message already says what to do. */
  private static String extraAdvice(WatchEnd reason) {
    return reason instanceof WatchEnd.Refused
        ? "; start a new watch in onEnd, or use a cache with keepTrying()"
        : "";
  }
}
