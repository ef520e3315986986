package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;

/**
 * Creates the exception for a response that does not match its request or is inconsistent in
 * itself.
 */
public final class MalformedResponse {
  private MalformedResponse() {}

  /**
   * Returns a {@code MALFORMED_RESPONSE} exception for {@code operation}, with an unknown outcome
   * and {@code detail}, followed by advice, as its reason.
   */
  public static EtcdException exception(String operation, String detail) {
    return EtcdException.of(
        Code.MALFORMED_RESPONSE,
        WriteOutcome.UNKNOWN,
        new EtcdException.Call(operation, null, 1),
        Advice.addTo(detail, Code.MALFORMED_RESPONSE),
        null);
  }
}
