package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.login.Login;
import java.time.Duration;

/**
 * Decides whether and when a failed attempt is retried. The guide to calls has the same rules as a
 * table.
 */
final class RetryRules {
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(25);
  private static final Duration MAX_BACKOFF = Duration.ofMillis(250);

  private RetryRules() {}

  static boolean mayRetry(AttemptFailure failure, Rpc<?, ?> rpc, CallSettings settings) {
    if (failure.isMisconfigured()) {
      return false;
    }
    if (failure.code() == Code.NOT_ETCD) {
      return rpc.kind() == Rpc.Idempotency.READ; // reads only: this server may have done anything
    }
    if (rpc.kind() == Rpc.Idempotency.LOGIN && Login.isTimeout(failure.code())) {
      return false; // the next login follows after a longer pause
    }
    if (failure.isUnprocessed()) {
      return failure.code().isTransient() || failure.isUnknownToken();
    }
    if (!failure.code().isTransient()) {
      return false;
    }
    return rpc.kind() != Rpc.Idempotency.WRITE
        || settings.isIdempotent()
        || failure.code().outcome() == WriteOutcome.NOT_APPLIED;
  }

  /**
   * Returns how long a call waits each time that all endpoints have been tried. The limit is low so
   * that calls succeed soon after a leader election.
   */
  static Backoff newBackoff(Scheduler scheduler) {
    return new Backoff(scheduler, INITIAL_BACKOFF, MAX_BACKOFF, 0.5);
  }
}
