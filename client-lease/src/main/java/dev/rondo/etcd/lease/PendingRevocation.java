package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutageWait;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The revocation of a lease whose handle was closed. It continues when callers stop waiting. If it
 * fails, the lease expires by itself.
 */
final class PendingRevocation {
  private static final Logger log = LoggerFactory.getLogger(PendingRevocation.class);

  /** How much longer an interrupted thread waits, because the process may be about to exit. */
  private static final Duration AFTER_INTERRUPT = Duration.ofMillis(500);

  private final Scheduler scheduler;
  private final LeaseId id;
  private final CompletableFuture<?> call;

  PendingRevocation(Scheduler scheduler, LeaseId id, CompletableFuture<?> call) {
    this.scheduler = scheduler;
    this.id = id;
    this.call = call;
  }

  /** Returns a completed revocation, for a lease that must not be revoked. */
  static PendingRevocation none(Scheduler scheduler, LeaseId id) {
    return new PendingRevocation(scheduler, id, CompletableFuture.completedFuture(null));
  }

  /**
   * Returns a future that completes on {@code executor}, whether the revocation succeeds or not.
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

  /** Returns this revocation for a caller that does not wait through an outage. */
  PendingRevocation limitedBy(OutageWait wait) {
    return new PendingRevocation(scheduler, id, wait.start(call));
  }

  /** Waits for the revocation, but no longer than {@code timeout}. Preserves an interrupt. */
  void await(Duration timeout) {
    long start = scheduler.nanoTime();
    try {
      scheduler.await(call, timeout);
    } catch (InterruptedException e) {
      awaitInterrupted(timeout.minus(scheduler.since(start)));
    }
    if (call.isDone()) {
      var unused = whenOver(Runnable::run);
    } else {
      log.debug("lease {} is still being revoked; no longer waiting", id);
    }
  }

  private void awaitInterrupted(Duration left) {
    try {
      scheduler.await(call, Durations.min(left, AFTER_INTERRUPT));
    } catch (InterruptedException again) {
      // ends the wait
    }
    Thread.currentThread().interrupt();
  }

  private void log(Throwable failure) {
    log.debug("lease {} could not be revoked and will expire", id, failure);
  }
}
