package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.WriteOutcome;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A summary of the failed attempts of one call. Immutable.
 *
 * @param outcome whether any attempt may have been applied
 * @param wasSent whether any attempt may have reached a server, even if the server rejected it
 * @param last the latest failure, or null if there is none
 * @param retried the first few failures after which the call was retried
 * @param tookMostTime whether less than half of the timeout was left when the latest attempt
 *     started
 */
record FailedAttempts(
    WriteOutcome outcome,
    boolean wasSent,
    @Nullable AttemptFailure last,
    List<AttemptFailure> retried,
    boolean tookMostTime) {
  static final FailedAttempts NONE =
      new FailedAttempts(WriteOutcome.NOT_APPLIED, false, null, List.of(), false);

  /** Limits how many earlier failures are kept, and later attached as suppressed exceptions. */
  private static final int MAX_REPORTED = 8;

  /**
   * Returns a copy that includes this failure. An unknown outcome stays unknown, whatever happens
   * to later attempts.
   */
  FailedAttempts with(AttemptFailure failure, WriteOutcome itsOutcome) {
    WriteOutcome worst = itsOutcome == WriteOutcome.UNKNOWN ? itsOutcome : outcome;
    return new FailedAttempts(
        worst, wasSent || !failure.isUnprocessed(), failure, retried, tookMostTime);
  }

  FailedAttempts withRetryAfter(AttemptFailure failure) {
    List<AttemptFailure> more =
        Stream.concat(retried.stream(), Stream.of(failure)).limit(MAX_REPORTED).toList();
    return new FailedAttempts(outcome, wasSent, last, more, tookMostTime);
  }

  FailedAttempts withTimeLeft(long leftNanos, long timeoutNanos) {
    return new FailedAttempts(outcome, wasSent, last, retried, leftNanos < timeoutNanos / 2);
  }
}
