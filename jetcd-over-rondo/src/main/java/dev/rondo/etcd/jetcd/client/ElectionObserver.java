package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import dev.rondo.etcd.balancer.observer.RedactedException;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.queue.QueueHead;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code Election.observe}. It watches the keys of an election's candidates, and reports
 * each new leader and each new proposal from the leader.
 */
final class ElectionObserver implements WatchListener {
  private final OpenStreams<ElectionObserver> open;
  private final WatchStarter starter;
  private final Consumer<QueueHead> onLeader;
  private final Consumer<Throwable> onFailure;
  private final Executor callbacks;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  // Accessed only by the watch's callbacks, which never run concurrently.
  private final Map<Bytes, KeyValue> candidates = new HashMap<>();
  private @Nullable KeyValue leader;

  ElectionObserver(
      OpenStreams<ElectionObserver> open,
      WatchStarter starter,
      Consumer<QueueHead> onLeader,
      Consumer<Throwable> onFailure) {
    this.open = open;
    this.starter = starter;
    this.onLeader = onLeader;
    this.onFailure = onFailure;
    this.callbacks =
        new SerialExecutor(
            starter.threads(), "the listener of an election", RedactedException::forLog);
  }

  void start(KeyRange keys) {
    if (!open.add(this)) {
      report(JetcdCalls.closed());
      return;
    }
    CompletableFuture<Watch> created = starter.start(keys, WatchOptions::currentFirst, this, ended);
    var unused =
        created.exceptionally(
            failure -> {
              fail(failure);
              return null;
            });
  }

  @Override
  public void onBatch(WatchBatch batch) {
    List<WatchEvent> events = batch.events();
    for (int next = 1; next <= events.size(); next++) {
      WatchEvent event = events.get(next - 1);
      boolean endsRevision =
          next == events.size() || !events.get(next).revision().equals(event.revision());
      if (apply(event) && endsRevision) {
        elect(batch.header());
      }
    }
  }

  /**
   * Applies an event to the map of candidates. Returns whether the leader should be determined
   * again: the event concerned the candidates, and the map is complete.
   */
  private boolean apply(WatchEvent event) {
    if (event instanceof WatchEvent.Resynced page) {
      if (page.isFirst()) {
        candidates.clear();
      }
      page.kvs().forEach(kv -> candidates.put(kv.key(), kv));
      return page.isLast();
    }
    if (event instanceof WatchEvent.Put put) {
      candidates.put(put.key(), put.kv());
    } else if (event instanceof WatchEvent.Delete delete) {
      candidates.remove(delete.key());
    }
    return event instanceof WatchEvent.Change;
  }

  private void elect(ResponseHeader header) {
    KeyValue oldest =
        candidates.values().stream()
            .min(Comparator.comparing(KeyValue::createRevision))
            .orElse(null);
    if (oldest != null && !oldest.equals(leader)) {
      callbacks.execute(() -> deliver(new QueueHead(header, oldest)));
    }
    leader = oldest;
  }

  private void deliver(QueueHead elected) {
    if (!ended.isDone()) {
      onLeader.accept(elected);
    }
  }

  @Override
  public void onEnd(WatchEnd end) {
    fail(WatchStarter.failure(end));
  }

  void fail(Throwable failure) {
    if (open.remove(this)) {
      ended.complete(null);
      report(failure);
    }
  }

  private void report(Throwable failure) {
    callbacks.execute(() -> onFailure.accept(FailureStyle.forListener(failure)));
  }
}
