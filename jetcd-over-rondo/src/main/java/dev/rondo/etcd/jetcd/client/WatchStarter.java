package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.StartingWatches;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Starts watches for callers that cannot wait for a future, and would not try again: jetcd's API
 * has neither. Safe for use by many threads.
 */
final class WatchStarter {
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);
  private static final long POLL_MILLIS = 20;
  private static final long RETRY_MILLIS = 500;

  private final Connection connection;
  private final JetcdCalls calls;
  private final AsyncKvClient kv;

  /** The last watch that was waited for in vain. Until it exists, nobody waits for another one. */
  private volatile Future<?> overdue = CompletableFuture.completedFuture(null);

  WatchStarter(Connection connection, JetcdCalls calls) {
    this.connection = connection;
    this.calls = calls;
    this.kv =
        KvClient.over(connection)
            .async()
            .with(calls::useOwnThreads)
            .with(call -> call.timeout(JetcdCalls.NO_TIMEOUT).waitForReady(true));
  }

  /** Returns where listeners are called. */
  Executor threads() {
    return calls.threads();
  }

  /**
   * Creates a watch, however long the cluster is away.
   *
   * @param ended closes the watch when it completes
   */
  CompletableFuture<Watch> start(
      KeyRange range,
      Consumer<WatchOptions> options,
      WatchListener listener,
      CompletableFuture<?> ended) {
    CompletableFuture<Watch> created = new CompletableFuture<>();
    attempt(() -> kv.watch(range, options, listener), created);
    var unused = ended.thenRun(() -> StartingWatches.close(created));
    return created;
  }

  private void attempt(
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
                    CompletableFuture.delayedExecutor(
                            RETRY_MILLIS, TimeUnit.MILLISECONDS, threads())
                        .execute(() -> attempt(creation, created));
                  } else {
                    created.completeExceptionally(failure.getCause());
                  }
                  if (created.isCancelled()) {
                    StartingWatches.close(attempt);
                  }
                });
  }

  /** Waits for a watch, so that it sees what the caller writes next. Returns early in an outage. */
  void await(CompletableFuture<Watch> created) {
    long start = System.nanoTime();
    while (overdue.isDone() && !endsSoon(created)) {
      if (isOutage() || System.nanoTime() - start > MAX_WAIT.toNanos()) {
        overdue = created;
      }
    }
  }

  private static boolean endsSoon(CompletableFuture<Watch> created) {
    try {
      created.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | CancellationException e) {
      // The listener is told.
    }
    return true;
  }

  /** Unlike {@link Connection#outageReason}, this is false during the first attempts to connect. */
  private boolean isOutage() {
    List<EndpointStatus> endpoints = connection.endpoints();
    return !endpoints.isEmpty()
        && endpoints.stream()
            .allMatch(
                each ->
                    each.state() != EndpointStatus.State.CONNECTED
                        && each.lastFailure().isPresent());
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
          ErrorCode.RESOURCE_EXHAUSTED, "the next event is larger than maxInboundMessageSize");
    }
    return FailureStyle.forListener(
        end instanceof WatchEnd.Refused refused ? refused.failure() : JetcdCalls.closed());
  }
}
