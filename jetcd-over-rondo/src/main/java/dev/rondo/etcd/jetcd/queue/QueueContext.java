package dev.rondo.etcd.jetcd.queue;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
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
 * The resources that all lock and election queues of one client share.
 *
 * @param kv a client that completes its futures and calls its listeners on {@code tasks}
 * @param tasks a serial executor. The state of the queues may be accessed only on this executor.
 * @param calls makes the application's calls, and has the application's call settings
 */
record QueueContext(AsyncKvClient kv, Executor tasks, JetcdCalls calls) {
  /**
   * Returns whether a new lock or campaign call waits while the cluster is unreachable, instead of
   * failing.
   */
  boolean isWaitForReady() {
    return calls.direct().settings().isWaitForReady();
  }

  /**
   * Returns the latest known revision of the store, and the epoch, which changes when the client
   * detects a restore from a backup.
   */
  RestoreDetector.StorePosition store() {
    return calls.direct().history().latest();
  }

  /**
   * Returns a client whose calls have the same timeout and drop-in setting as the application's
   * calls.
   */
  AsyncKvClient kvWithTimeout() {
    CallSettings given = calls.direct().settings();
    return kv.with(call -> call.timeout(given.timeout()).dropIn(given.isDropIn()));
  }

  /** Returns a client whose calls keep waiting and retrying through an outage of any length. */
  AsyncKvClient kvWithoutTimeout() {
    return kv.with(call -> call.timeout(JetcdCalls.NO_TIMEOUT).waitForReady(true).idempotent(true));
  }

  /** Returns a client for the reads that no caller has asked for. */
  AsyncKvClient kvForRechecks() {
    return kvWithoutTimeout().with(call -> call.background(true));
  }

  Scheduler scheduler() {
    return calls.direct().scheduler();
  }

  /** Runs a task on {@link #tasks} after {@code delay}, or earlier if the connection is closed. */
  void after(Duration delay, Runnable task) {
    calls.after(delay, tasks, task);
  }

  /**
   * Watches a key for its next change. The watch is closed when the returned future completes, so
   * the caller can stop it by completing or cancelling the future.
   *
   * @return a future that completes at the first change after {@code revision}. It may also
   *     complete without a change, if the watch is interrupted.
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
    // Without resyncs, a compaction would keep the watch at a faulty member for minutes.
    CompletableFuture<Watch> watch =
        kvWithoutTimeout()
            .watch(
                KeyRange.key(key),
                options -> options.startRevision(revision.next()).resyncWhenCompacted(),
                listener);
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
