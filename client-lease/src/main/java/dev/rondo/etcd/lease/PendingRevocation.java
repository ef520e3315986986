package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutageWait;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The revocation that starts when a lease handle is closed, and the ways to wait for it. The
 * revocation continues when a caller stops waiting. If it fails, the lease expires by itself.
 */
final class PendingRevocation {
  private static final Logger log = LoggerFactory.getLogger(PendingRevocation.class);

  /**
   * The minimum time that {@code close()} allows for the revocation, even if the lease has expired
   * according to the client's clock. The lease may still exist, because a new leader restarts its
   * TTL.
   */
  private static final Duration SHORTEST_WAIT = Duration.ofMillis(500);

  private final Scheduler scheduler;
  private final LeaseId id;
  private final CompletableFuture<?> call;

  private PendingRevocation(Scheduler scheduler, LeaseId id, CompletableFuture<?> call) {
    this.scheduler = scheduler;
    this.id = id;
    this.call = call;
  }

  /**
   * Closes a handle, and starts the revocation if one is needed. The revocation is registered with
   * the connection before the handle is closed. Otherwise another thread could see the closed
   * handle, and close the connection without waiting for the revocation.
   *
   * @param close closes the handle, and returns whether the lease must be revoked
   */
  static PendingRevocation start(
      Scheduler scheduler,
      LeaseId id,
      BooleanSupplier close,
      Supplier<? extends CompletableFuture<?>> revoke) {
    CompletableFuture<Void> over = scheduler.closeWait().track(new CompletableFuture<>());
    CompletableFuture<?> call =
        close.getAsBoolean() ? revoke.get() : CompletableFuture.completedFuture(null);
    var unused = call.handle((revoked, failure) -> over.complete(null));
    return new PendingRevocation(scheduler, id, call);
  }

  /**
   * Returns a future that completes normally on {@code executor} when the revocation has ended,
   * even if it has failed.
   */
  CompletableFuture<Void> whenOver(Executor executor) {
    return call.handleAsync(
        (revoked, failure) -> {
          if (failure != null) {
            log(failure);
          }
          return null;
        },
        executor);
  }

  /**
   * Waits for the revocation, but only briefly during an outage, and not much longer than the
   * lease's {@code remaining} time, after which the lease expires anyway.
   */
  void await(OutageWait outage, Duration remaining) {
    new PendingRevocation(scheduler, id, outage.start(call))
        .await(Durations.max(remaining, SHORTEST_WAIT));
  }

  /**
   * Waits for the revocation, but no longer than {@code timeout}. Preserves the thread's interrupt
   * flag.
   */
  void await(Duration timeout) {
    scheduler.closeWait().await(call, timeout);
    if (call.isDone()) {
      var unused = whenOver(Runnable::run);
    } else {
      log.debug("lease {} is still being revoked; no longer waiting", id);
    }
  }

  private void log(Throwable failure) {
    log.debug("lease {} could not be revoked and will expire", id, failure);
  }
}
