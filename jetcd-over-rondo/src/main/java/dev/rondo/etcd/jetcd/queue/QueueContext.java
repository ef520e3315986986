package dev.rondo.etcd.jetcd.queue;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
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
import java.util.concurrent.TimeUnit;

/**
 * What the queues of a client share.
 *
 * @param kv completes its futures and calls its listeners in {@code tasks}
 * @param tasks run one at a time, and are the only ones to use the state of the queues
 * @param isWaitForReady whether new callers wait while the cluster is away
 */
record QueueContext(AsyncKvClient kv, Executor tasks, boolean isWaitForReady) {
  /** Returns a client whose calls outlast any outage. */
  AsyncKvClient patientKv() {
    return kv.with(call -> call.timeout(JetcdCalls.NO_TIMEOUT).waitForReady(true).idempotent(true));
  }

  /**
   * Runs a task after {@code delay}. The scheduler of the connection would drop it at a close, and
   * leave callers waiting.
   */
  void after(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, tasks).execute(task);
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
        patientKv()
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
