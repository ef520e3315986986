package dev.rondo.etcd.balancer.observer;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import java.time.Duration;
import java.util.Optional;

/**
 * Describes a finished call: how long it took, and whether it failed.
 *
 * @param duration the time from the start of the call to its end, including all retries and waits
 * @param failure why the call failed; empty if it succeeded. If the caller has cancelled the call
 *     or stopped waiting for it, this is an {@link EtcdException} with {@link Code#CANCELLED}. The
 *     exception's message may contain a key, so prefer {@link #code} for metric tags and spans
 */
public record CallEnd(Duration duration, Optional<Throwable> failure) {
  /**
   * Returns the error code of the failure. Returns empty if the call succeeded, or if the failure
   * is not an {@link EtcdException}, for example because the application's code in {@code transact}
   * has thrown it.
   */
  public Optional<Code> code() {
    return etcdFailure().map(EtcdException::code);
  }

  /**
   * Returns whether the call has failed, but etcd may have applied its write or may still do so.
   */
  public boolean isOutcomeUnknown() {
    return etcdFailure().filter(known -> known.outcome() == WriteOutcome.UNKNOWN).isPresent();
  }

  private Optional<EtcdException> etcdFailure() {
    return failure.filter(EtcdException.class::isInstance).map(EtcdException.class::cast);
  }

  /**
   * Returns the outcome and the duration. The failure's message is left out, because it may contain
   * a key.
   */
  @Override
  public String toString() {
    String outcome =
        code().map(Code::name).or(() -> failure.map(e -> e.getClass().getName())).orElse("OK");
    return "CallEnd[" + outcome + " after " + DurationText.rounded(duration) + "]";
  }
}
