package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.internal.runtime.Durations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Repeats a lookup when its last result has expired, and more often while an endpoint is
 * disconnected. Never runs two requests at the same time. Not thread-safe.
 */
final class PeriodicRefresh {
  private final Duration disconnectedInterval;
  private final Supplier<CompletableFuture<Duration>> request;
  private CompletableFuture<Duration> last = CompletableFuture.completedFuture(Duration.ZERO);
  private long requestedAt;

  /**
   * Creates a refresh whose first request is due immediately.
   *
   * @param disconnectedInterval the longest time between two requests while an endpoint is
   *     disconnected
   * @param request starts a request without blocking, and returns a future of the interval until
   *     the next request. The future may complete on any thread, and must not fail.
   */
  PeriodicRefresh(
      Duration disconnectedInterval, Supplier<CompletableFuture<Duration>> request, long now) {
    this.disconnectedInterval = disconnectedInterval;
    this.request = request;
    this.requestedAt = now;
  }

  /**
   * Starts a request if one is due.
   *
   * @param isDisconnected whether any endpoint is disconnected. If so, requests are more frequent,
   *     because a new result may replace that endpoint.
   */
  void update(boolean isDisconnected, long now) {
    if (!last.isDone()) {
      return;
    }
    Duration interval =
        isDisconnected ? Durations.min(last.join(), disconnectedInterval) : last.join();
    if (now - requestedAt >= interval.toNanos()) {
      requestedAt = now;
      last = request.get();
    }
  }
}
