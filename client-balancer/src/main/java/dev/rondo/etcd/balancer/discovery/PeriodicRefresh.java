package dev.rondo.etcd.balancer.discovery;

import dev.rondo.etcd.balancer.internal.time.Durations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Repeats a request when its last result has expired, and more often while endpoints are
 * disconnected. Never makes two requests at the same time. Confined to one thread.
 */
final class PeriodicRefresh {
  private final Duration disconnectedInterval;
  private final Supplier<CompletableFuture<Duration>> request;
  private CompletableFuture<Duration> last = CompletableFuture.completedFuture(Duration.ZERO);
  private long requestedAt;

  /**
   * Creates a refresh whose first request is due immediately.
   *
   * @param disconnectedInterval the time between two requests while endpoints are disconnected
   * @param request starts a request without blocking; its future may complete on any thread, must
   *     not fail, and has the time until the next request
   */
  PeriodicRefresh(
      Duration disconnectedInterval, Supplier<CompletableFuture<Duration>> request, long now) {
    this.disconnectedInterval = disconnectedInterval;
    this.request = request;
    this.requestedAt = now;
  }

  /**
   * Makes a request if one is due.
   *
   * @param isDisconnected whether an endpoint is disconnected, which a new result may change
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
