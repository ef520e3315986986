package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.error.FutureFailures;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps failures to the status that the client receives. */
final class FailureStatus {
  private static final Logger log = LoggerFactory.getLogger(FailureStatus.class);

  private FailureStatus() {}

  /**
   * Returns the status of a refusal unchanged. Any other failure is an internal error: it is
   * logged, and the client receives no details.
   */
  static Status status(Throwable failure) {
    var cause = FutureFailures.cause(failure);
    if (cause instanceof EtcdErrorException refusal) {
      return refusal.error().status();
    }
    if (cause instanceof StatusRuntimeException refusal) {
      return refusal.getStatus();
    }
    log.error(
        "a request failed with an unexpected error; this is probably a bug in the companion",
        cause);
    return Status.UNKNOWN.withDescription("companion server: internal error, see the server's log");
  }
}
