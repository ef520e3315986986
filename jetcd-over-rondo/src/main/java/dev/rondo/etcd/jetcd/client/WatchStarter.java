package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.StartingWatches;
import dev.rondo.etcd.jetcd.call.WatchBarrier;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Starts watches for callers that cannot wait for a future, and would not try again: jetcd's API
 * has neither. Safe for use by many threads.
 */
final class WatchStarter {
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final JetcdCalls calls;
  private final WatchBarrier barrier;
  private final AsyncKvClient kv;

  WatchStarter(Connection connection, JetcdCalls calls, WatchBarrier barrier) {
    this.barrier = barrier;
    this.calls = calls;
    this.kv =
        KvClient.over(connection)
            .async()
            .with(calls.forClients())
            .with(call -> call.timeout(JetcdCalls.NO_TIMEOUT).waitForReady(true));
  }

  /** Returns where listeners are called. */
  Executor threads() {
    return calls.threads();
  }

  /**
   * Creates a watch, however long the cluster is away. If it has no start revision, later calls
   * wait for it.
   *
   * @param ended closes the watch when it completes
   */
  CompletableFuture<Watch> start(
      KeyRange range,
      Consumer<WatchOptions> options,
      WatchListener listener,
      CompletableFuture<?> ended) {
    CompletableFuture<Watch> created = new CompletableFuture<>();
    CompletableFuture<Watch> first = attempt(() -> kv.watch(range, options, listener), created);
    if (WatchOptions.of(options).startRevision().equals(Revision.NONE)) {
      barrier.await(first);
    }
    var unused = ended.thenRun(() -> StartingWatches.close(created));
    return created;
  }

  private CompletableFuture<Watch> attempt(
      Supplier<CompletableFuture<Watch>> creation, CompletableFuture<Watch> created) {
    CompletableFuture<Watch> attempt = creation.get();
    // Either of them ends this stage, so that failed attempts leave nothing behind.
    var unused =
        CompletableFuture.anyOf(attempt, created)
            .whenComplete(
                (watch, failure) -> {
                  if (failure == null) {
                    created.complete(attempt.join());
                  } else if (failure.getCause() instanceof EtcdException known
                      && known.code().category() == Code.Category.RETRY_LATER) {
                    calls.after(
                        RETRY_DELAY,
                        threads(),
                        () -> {
                          var unusedAttempt = attempt(creation, created);
                        });
                  } else {
                    created.completeExceptionally(failure.getCause());
                  }
                  if (created.isCancelled()) {
                    StartingWatches.close(attempt);
                  }
                });
    return attempt;
  }

  /** Returns what a listener is told when its watch has ended by itself. */
  static Throwable failure(WatchEnd end) {
    if (end instanceof WatchEnd.Compacted compacted) {
      return EtcdExceptionFactory.newCompactedException(compacted.revision().value());
    }
    if (end instanceof WatchEnd.StoreReplaced replaced) { // the remedy is the same: read again
      return EtcdExceptionFactory.newCompactedException(replaced.revision().value());
    }
    if (end instanceof WatchEnd.TooLarge) {
      return EtcdExceptionFactory.newEtcdException(
          ErrorCode.RESOURCE_EXHAUSTED,
          "the watch has ended, because its next event is larger than maxInboundMessageSize;"
              + " raise that limit");
    }
    return FailureStyle.forListener(
        end instanceof WatchEnd.Refused refused ? refused.failure() : JetcdCalls.closed());
  }
}
