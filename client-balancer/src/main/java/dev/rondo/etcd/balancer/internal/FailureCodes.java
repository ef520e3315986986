package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import org.jspecify.annotations.Nullable;

/** Helper methods that inspect and convert the exception with which a call has failed. */
public final class FailureCodes {
  private FailureCodes() {}

  /**
   * Returns whether {@code failure} is an {@link EtcdException} with this code. Its causes are not
   * examined.
   */
  public static boolean hasCode(@Nullable Throwable failure, Code code) {
    return failure instanceof EtcdException known && known.code() == code;
  }

  /**
   * Returns an exception with the code of {@code last} but an unknown outcome. Use this method when
   * the last attempt has failed, but etcd may have applied an earlier attempt.
   *
   * @param lead the first words of the reason, such as "failed, but "; may be empty
   */
  public static EtcdException withUnknownOutcome(
      EtcdException last, String operation, String lead) {
    String detail = lead + "an earlier attempt may have been applied: " + last.reason();
    return EtcdException.of(last.code(), WriteOutcome.UNKNOWN, operation, detail, last);
  }
}
