package dev.rondo.etcd.lease;

import dev.rondo.etcd.balancer.internal.Calls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Ends the wait for a revocation when the cluster cannot be reached. Handles that are closed one
 * after another wait once, not once each.
 */
final class RevocationWait {
  private static final Duration INTERVAL = Duration.ofMillis(100);

  /** Two seconds, which is enough for several attempts to connect. */
  private static final int MAX_FAILED_CHECKS = 20;

  private final LeaseRenewer renewer;
  private final Calls calls;

  /** The last revocation whose wait was ended. Used by the renewer's tasks only. */
  private CompletableFuture<?> overdue = CompletableFuture.completedFuture(null);

  RevocationWait(LeaseRenewer renewer, Calls calls) {
    this.renewer = renewer;
    this.calls = calls;
  }

  /** Returns a future that completes with {@code revocation}, or earlier during an outage. */
  CompletableFuture<?> start(CompletableFuture<?> revocation) {
    CompletableFuture<?> wait = revocation.copy();
    renewer.run(() -> check(revocation, wait, 0));
    return wait;
  }

  private void check(CompletableFuture<?> revocation, CompletableFuture<?> wait, int failedChecks) {
    if (wait.isDone()) {
      return;
    }
    boolean isOutage = calls.outage("lease revoke", INTERVAL).isPresent();
    if (isOutage && (failedChecks == MAX_FAILED_CHECKS || !overdue.isDone())) {
      overdue = revocation;
      wait.complete(null);
    } else {
      renewer.after(
          INTERVAL.toNanos(), () -> check(revocation, wait, isOutage ? failedChecks + 1 : 0));
    }
  }
}
