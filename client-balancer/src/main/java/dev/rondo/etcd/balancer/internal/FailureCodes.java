package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import org.jspecify.annotations.Nullable;

/** Inspects and converts the failure that a future passes to its stages. */
public final class FailureCodes {
  private FailureCodes() {}

  /** Returns whether the failure itself, not its cause, is an exception with this code. */
  public static boolean hasCode(@Nullable Throwable failure, Code code) {
    return failure instanceof EtcdException known && known.code() == code;
  }

  /**
   * Returns a failure with an unknown outcome, because an earlier attempt may have been applied.
   *
   * @param lead the first words of the reason, such as "failed, but "; may be empty
   */
  public static EtcdException withUnknownOutcome(
      EtcdException last, String operation, String lead) {
    String detail = lead + "an earlier attempt may have been applied: " + last.reason();
    return EtcdException.of(last.code(), WriteOutcome.UNKNOWN, operation, detail, last);
  }
}
