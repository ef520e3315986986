package dev.rondo.etcd.balancer.observer;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import java.time.Duration;
import java.util.Optional;

/**
 * The end of a call.
 *
 * @param duration the time since its start, with all retries and waits
 * @param failure why it failed; empty if it has succeeded. If the caller has given up, this is an
 *     {@link EtcdException} with {@link Code#CANCELLED}. Its message may name a key, so prefer
 *     {@link #code} for tags and spans
 */
public record CallEnd(Duration duration, Optional<Throwable> failure) {
  /**
   * Returns the code of the failure; empty after a success, and for another exception than an
   * {@link EtcdException}, such as one that the code of {@code transact} has thrown.
   */
  public Optional<Code> code() {
    return etcdFailure().map(EtcdException::code);
  }

  /** Returns whether the call has failed, but may have been applied. */
  public boolean isOutcomeUnknown() {
    return etcdFailure().filter(known -> known.outcome() == WriteOutcome.UNKNOWN).isPresent();
  }

  private Optional<EtcdException> etcdFailure() {
    return failure.filter(EtcdException.class::isInstance).map(EtcdException.class::cast);
  }

  /** Describes the end without the message of its failure. */
  @Override
  public String toString() {
    String outcome =
        code().map(Code::name).or(() -> failure.map(e -> e.getClass().getName())).orElse("OK");
    return "CallEnd[" + outcome + " after " + DurationText.rounded(duration) + "]";
  }
}
