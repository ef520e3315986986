package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutageWait;
import dev.rondo.etcd.balancer.internal.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The revocation of a lease whose handle was closed. It continues when callers stop waiting. If it
 * fails, the lease expires by itself.
 */
final class PendingRevocation {
  private static final Logger log = LoggerFactory.getLogger(PendingRevocation.class);

  /** How much longer an interrupted thread waits, because the process may be about to exit. */
  private static final long AFTER_INTERRUPT = Duration.ofMillis(500).toNanos();

  private final LeaseId id;
  private final CompletableFuture<?> call;

  PendingRevocation(LeaseId id, CompletableFuture<?> call) {
    this.id = id;
    this.call = call;
  }

  /** Returns a completed revocation, for a lease that must not be revoked. */
  static PendingRevocation none(LeaseId id) {
    return new PendingRevocation(id, CompletableFuture.completedFuture(null));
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
    return new PendingRevocation(id, wait.start(call));
  }

  /** Waits for the revocation, but no longer than {@code timeout}. Preserves an interrupt. */
  void await(Duration timeout) {
    long end = System.nanoTime() + Timer.nanos(timeout);
    boolean isInterrupted = false;
    try {
      while (true) {
        try {
          call.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
          return;
        } catch (InterruptedException e) {
          if (isInterrupted) {
            return;
          }
          isInterrupted = true;
          end = Math.min(end - System.nanoTime(), AFTER_INTERRUPT) + System.nanoTime();
        }
      }
    } catch (TimeoutException e) {
      log.debug("lease {} is still being revoked; no longer waiting", id);
    } catch (ExecutionException e) {
      log(e);
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void log(Throwable failure) {
    log.debug("lease {} could not be revoked and will expire", id, failure);
  }
}
