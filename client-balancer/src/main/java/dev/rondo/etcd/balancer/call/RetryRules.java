package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.credentials.Login;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;

/**
 * Decides whether a failed attempt may be retried, and with which backoff. {@code
 * docs/guide/calls-and-retries.md} summarizes these rules.
 */
final class RetryRules {
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(25);
  private static final Duration MAX_BACKOFF = Duration.ofMillis(250);

  private RetryRules() {}

  static boolean mayRetry(
      AttemptFailure failure, int attempts, Rpc<?, ?> rpc, CallSettings settings) {
    if (failure.isMisconfigured()) {
      return false;
    }
    if (rpc.has(Rpc.Trait.BATCH_OF_GETS) && attempts > 1 && failure.mayBeFromProxy()) {
      return false; // a proxy may block transactions, so the gets are sent individually
    }
    if (failure.code() == Code.NOT_ETCD) {
      return rpc.kind() == Rpc.Idempotency.READ; // an unknown server may have applied a write
    }
    if (failure.code() == Code.CLUSTER_ID_MISMATCH && !failure.isUnprocessed()) {
      // The application must learn that another cluster may have applied its change.
      return rpc.kind() == Rpc.Idempotency.READ || rpc.kind() == Rpc.Idempotency.LOGIN;
    }
    if (rpc.kind() == Rpc.Idempotency.LOGIN && Login.isTimeout(failure.code())) {
      return false; // Login retries by itself, with a longer backoff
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
   * Returns the backoff that a call uses each time that it has tried all endpoints. The maximum is
   * low so that calls succeed soon after an etcd leader election.
   */
  static Backoff newBackoff(Scheduler scheduler) {
    return new Backoff(scheduler, INITIAL_BACKOFF, MAX_BACKOFF, 0.5);
  }
}
