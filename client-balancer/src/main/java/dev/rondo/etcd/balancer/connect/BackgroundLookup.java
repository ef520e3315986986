package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs one host lookup on a thread that may block, and makes sure that the lookup has a result. */
final class BackgroundLookup {
  /**
   * How often to check that the lookup is still running. Even on a busy machine, the lookup gets a
   * thread in much less time than this.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

  private final ChannelContext channel;
  private final Endpoint endpoint;
  private final CompletableFuture<List<SocketAddress>> result;
  private final RuntimeException lost = // allocated now, in case the heap is full later
      new IllegalStateException("this process has no thread or no memory to look up the host");
  private volatile boolean isRunning;

  BackgroundLookup(
      ChannelContext channel, Endpoint endpoint, CompletableFuture<List<SocketAddress>> result) {
    this.channel = channel;
    this.endpoint = endpoint;
    this.result = result;
  }

  void start() {
    checkLater();
    channel.blockingExecutor().execute(this::run);
  }

  private void run() {
    isRunning = true;
    try {
      channel.resolveNow(endpoint, result);
    } finally {
      isRunning = false;
    }
  }

  /**
   * Fails the lookup if it has not started, or has ended without a result, which can happen if the
   * heap is full. A lookup that is still running is not timed out.
   */
  private void check() {
    if (isRunning) {
      checkLater();
    } else {
      result.completeExceptionally(lost);
    }
  }

  private void checkLater() {
    channel.scheduler().unlessDone(result, CHECK_INTERVAL.toNanos(), this::check);
  }
}
