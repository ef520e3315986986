package dev.rondo.etcd.coordination;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Ends the wait for the release of a lock when the cluster cannot be reached, as the lease client
 * does for revocations. Locks that are closed one after another wait once, not once each. Used by
 * the recipes' tasks only.
 */
final class ReleaseWait {
  private static final long INTERVAL_MILLIS = 100;

  /** Two seconds, which is enough for several attempts to connect. */
  private static final int MAX_FAILED_CHECKS = 20;

  private final Connection connection;
  private final ScheduledExecutorService tasks;

  /** The last delete whose wait was ended. */
  private Future<?> overdue = CompletableFuture.completedFuture(null);

  ReleaseWait(Connection connection, ScheduledExecutorService tasks) {
    this.connection = connection;
    this.tasks = tasks;
  }

  /** Completes {@code wait} when {@code delete} has ended, or earlier during an outage. */
  void start(CompletableFuture<?> delete, CompletableFuture<Void> wait) {
    var unused = delete.whenComplete((deleted, failure) -> wait.complete(null));
    check(delete, wait, 0);
  }

  private void check(Future<?> delete, CompletableFuture<Void> wait, int failedChecks) {
    if (wait.isDone()) {
      return;
    }
    boolean isOutage =
        connection.endpoints().stream().noneMatch(status -> status.state() == State.CONNECTED);
    if (isOutage && (failedChecks == MAX_FAILED_CHECKS || !overdue.isDone())) {
      overdue = delete;
      wait.complete(null);
    } else {
      int failed = isOutage ? failedChecks + 1 : 0;
      var unused = tasks.schedule(() -> check(delete, wait, failed), INTERVAL_MILLIS, MILLISECONDS);
    }
  }
}
