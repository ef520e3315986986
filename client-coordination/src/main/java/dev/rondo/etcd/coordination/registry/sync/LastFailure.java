package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers why the last request of a registration failed. Logs a warning for an error that is not
 * transient, and for a timeout, but only once while the same error code keeps repeating.
 */
final class LastFailure {
  private static final Logger log = LoggerFactory.getLogger(LastFailure.class);

  private final String operation;
  private volatile @Nullable EtcdException failure; // written by one thread at a time

  LastFailure(String operation) {
    this.operation = operation;
  }

  Optional<EtcdException> get() {
    return Optional.ofNullable(failure);
  }

  void set(Throwable thrown) {
    Throwable cause = CompletionExceptions.unwrapped(thrown);
    EtcdException next =
        cause instanceof EtcdException known
            ? known
            : EtcdException.of(
                Code.UNKNOWN, WriteOutcome.UNKNOWN, operation, "unexpected failure", thrown);
    boolean isRepeated = get().filter(last -> last.code() == next.code()).isPresent();
    // Transient errors need no warning here, because the connection already logs outages.
    if (isRepeated || next.code().isTransient() || next.code() == Code.CLOSED) {
      log.debug("a request for a {} has failed", operation, next);
    } else {
      String advice = // the error itself mentions only the permission for the rejected call
          next.code() == Code.PERMISSION_DENIED
              ? "; the user needs the readwrite permission for the instance's key"
              : "";
      log.warn(
          "a request for a %s has failed, and the client keeps retrying%s: %s"
              .formatted(operation, advice, next.getMessage()),
          next.code() == Code.CANCELLED ? next.getCause() : null); // an interceptor's exception
    }
    failure = next;
  }

  void clear() {
    failure = null;
  }
}
