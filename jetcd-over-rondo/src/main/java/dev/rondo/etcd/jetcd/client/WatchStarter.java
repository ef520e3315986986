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
 * Creates watches in the background, and retries after temporary failures. jetcd's API returns no
 * future for the creation of a watch, so applications can neither wait for the creation nor be
 * expected to retry it. Thread-safe.
 */
final class WatchStarter {
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final JetcdCalls calls;
  private final WatchBarrier barrier;
  private final AsyncKvClient kv;

  WatchStarter(Connection connection, JetcdCalls calls, WatchBarrier barrier) {
    this(
        KvClient.over(connection)
            .async()
            .with(calls.forClients())
            .with(call -> call.timeout(JetcdCalls.NO_TIMEOUT).waitForReady(true)),
        calls,
        barrier);
  }

  private WatchStarter(AsyncKvClient kv, JetcdCalls calls, WatchBarrier barrier) {
    this.kv = kv;
    this.calls = calls;
    this.barrier = barrier;
  }

  /** Returns a starter for the bridge's own watches, which a proxy must not merge with others. */
  WatchStarter unmerged() {
    return new WatchStarter(kv.with(call -> call.unmergedWatches()), calls, barrier);
  }

  /** Returns the executor on which listeners are called. */
  Executor threads() {
    return calls.threads();
  }

  /**
   * Creates a watch, and keeps trying for as long as the cluster is unreachable. If the watch has
   * no start revision, the {@link WatchBarrier} delays later calls until the first attempt has
   * finished.
   *
   * @param ended a future whose completion closes the watch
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
    // anyOf completes with either future, so a failed attempt leaves no callback attached to the
    // long-lived created future.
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

  /**
   * Returns the exception for the listener's {@code onError} when a watch has ended without the
   * application closing it.
   */
  static Throwable failure(WatchEnd end) {
    if (end instanceof WatchEnd.Compacted compacted) {
      return EtcdExceptionFactory.newCompactedException(compacted.revision().value());
    }
    // Report a restore as a compaction, because the remedy is the same: read the keys again.
    if (end instanceof WatchEnd.StoreReplaced replaced) {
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
