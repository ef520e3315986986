package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.balancer.observer.RedactedException;
import dev.rondo.etcd.coordination.recheck.ObservedElection;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.queue.QueueHead;
import dev.rondo.etcd.jetcd.queue.Queues;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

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

  private final KeyRange keys;
  private final Executor updates; // not callbacks, where a slow listener would pile up batches
  private final ObservedElection election; // confined to updates

  ElectionObserver(
      OpenStreams<ElectionObserver> open,
      WatchStarter starter,
      Queues queues,
      KeyRange keys,
      Consumer<QueueHead> onLeader,
      Consumer<Throwable> onFailure) {
    this.open = open;
    this.starter = starter;
    this.onLeader = onLeader;
    this.onFailure = onFailure;
    this.callbacks =
        new SerialExecutor(
            starter.threads(), "the listener of an election", RedactedException::forLog);
    this.keys = keys;
    this.updates = new SerialExecutor(starter.threads());
    this.election = queues.observed(keys, updates);
  }

  void start() {
    if (!open.add(this)) {
      report(JetcdCalls.closed());
      return;
    }
    CompletableFuture<Watch> created =
        starter.unmerged().start(keys, WatchOptions::currentFirst, this, ended);
    var unused =
        created.whenComplete(
            (watch, failure) -> {
              if (failure == null) {
                updates.execute(() -> election.check(watch));
              } else {
                fail(failure);
              }
            });
  }

  @Override
  public void onBatch(WatchBatch batch) {
    updates.execute(
        () ->
            election.apply(
                batch,
                (leader, revision) ->
                    leader.ifPresent(key -> deliverLater(new QueueHead(batch.header(), key)))));
  }

  private void deliverLater(QueueHead elected) {
    callbacks.execute(
        () -> {
          if (!ended.isDone()) {
            onLeader.accept(elected);
          }
        });
  }

  @Override
  public void onEnd(WatchEnd end) {
    fail(WatchStarter.failure(end));
  }

  void fail(Throwable failure) {
    if (open.remove(this)) {
      ended.complete(null);
      election.stop();
      report(failure);
    }
  }

  private void report(Throwable failure) {
    callbacks.execute(() -> onFailure.accept(FailureStyle.forListener(failure)));
  }
}
