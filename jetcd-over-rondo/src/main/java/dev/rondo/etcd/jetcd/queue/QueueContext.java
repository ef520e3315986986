package dev.rondo.etcd.jetcd.queue;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.StartingWatches;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchListener;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * What the queues of a client share.
 *
 * @param kv completes its futures and calls its listeners in {@code tasks}
 * @param tasks run one at a time, and are the only ones to use the state of the queues
 * @param calls those of the program
 */
record QueueContext(AsyncKvClient kv, Executor tasks, JetcdCalls calls) {
  /** Returns whether new callers wait while the cluster is away. */
  boolean isWaitForReady() {
    return calls.direct().settings().isWaitForReady();
  }

  /** Returns the latest known state of the store. */
  RestoreDetector.StorePosition store() {
    return calls.direct().history().latest();
  }

  /** Returns a client with the limits that the program has for its calls. */
  AsyncKvClient kvWithTimeout() {
    CallSettings given = calls.direct().settings();
    return kv.with(call -> call.timeout(given.timeout()).dropIn(given.isDropIn()));
  }

  /** Returns a client whose calls outlast any outage. */
  AsyncKvClient kvWithoutTimeout() {
    return kv.with(call -> call.timeout(JetcdCalls.NO_TIMEOUT).waitForReady(true).idempotent(true));
  }

  /** Runs a task after {@code delay}, or when the connection is closed. */
  void after(Duration delay, Runnable task) {
    calls.after(delay, tasks, task);
  }

  /**
   * Watches a key until the returned future completes, which anybody may bring about.
   *
   * @return completes at the first change after {@code revision}, or earlier if the watch is
   *     interrupted
   */
  CompletableFuture<Void> nextChange(Bytes key, Revision revision) {
    CompletableFuture<Void> changed = new CompletableFuture<>();
    WatchListener listener =
        new WatchListener() {
          @Override
          public void onBatch(WatchBatch batch) {
            changed.complete(null);
          }

          @Override
          public void onEnd(WatchEnd end) {
            changed.complete(null);
          }
        };
    CompletableFuture<Watch> watch =
        kvWithoutTimeout()
            .watch(KeyRange.key(key), options -> options.startRevision(revision.next()), listener);
    CompletableFuture<?> unused =
        watch.exceptionally(
            failure -> {
              changed.completeExceptionally(failure);
              return null;
            });
    unused = changed.whenComplete((none, failure) -> StartingWatches.close(watch));
    return changed;
  }
}
