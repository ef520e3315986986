package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutageWait;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The revocation of a lease whose handle was closed. It continues when callers stop waiting. If it
 * fails, the lease expires by itself.
 */
final class PendingRevocation {
  private static final Logger log = LoggerFactory.getLogger(PendingRevocation.class);

  /** A new leader may have given more time to a lease that has expired by our clock. */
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
   * Closes a handle. Another thread that finds it closed may close the connection next, so the
   * revocation is announced first.
   *
   * @param close returns whether the lease is to be revoked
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

  /** Waits neither through an outage, nor much longer than the lease lives anyway. */
  void await(OutageWait outage, Duration remaining) {
    new PendingRevocation(scheduler, id, outage.start(call))
        .await(Durations.max(remaining, SHORTEST_WAIT));
  }

  /** Waits for the revocation, but no longer than {@code timeout}. Preserves an interrupt. */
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
