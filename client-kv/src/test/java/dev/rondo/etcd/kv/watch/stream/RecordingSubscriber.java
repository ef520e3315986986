package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;

/**
 * A subscriber that records the signals that it receives, and the threads on which they arrive. It
 * creates no demand, so the test has to call {@code request}.
 */
class RecordingSubscriber implements Flow.Subscriber<WatchBatch> {
  final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
  final List<WatchEvent> events = new CopyOnWriteArrayList<>();
  final List<Throwable> errors = new CopyOnWriteArrayList<>();
  final List<String> threads = new CopyOnWriteArrayList<>();

  List<String> changedKeys() {
    return events.stream()
        .filter(WatchEvent.Change.class::isInstance)
        .map(event -> ((WatchEvent.Change) event).key().utf8())
        .toList();
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    threads.add(Thread.currentThread().getName());
    subscription.complete(given);
  }

  @Override
  public void onNext(WatchBatch batch) {
    threads.add(Thread.currentThread().getName());
    events.addAll(batch.events());
  }

  @Override
  public void onError(Throwable failure) {
    threads.add(Thread.currentThread().getName());
    errors.add(failure);
  }

  @Override
  public void onComplete() {
    errors.add(new AssertionError("a watch has completed"));
  }
}
