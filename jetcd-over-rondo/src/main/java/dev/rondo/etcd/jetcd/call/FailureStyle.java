package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;

/**
 * The ways in which jetcd's clients wrap a failure in exceptions. Applications cast these
 * exceptions, and rely on their positions in the cause chain, so the bridge reproduces each chain
 * exactly. Rondo's own exception is appended as a further cause.
 */
public enum FailureStyle {
  /**
   * Fails with gRPC's {@link StatusRuntimeException}. Callbacks receive it wrapped in a {@link
   * CompletionException}.
   */
  STATUS,
  /**
   * Like {@link #STATUS}, but etcd's errors have the status code {@code UNKNOWN}, as they do when
   * they come from etcd's lock service.
   */
  LOCK,
  /** Like {@link #LOCK}, but gRPC's exception is wrapped in jetcd's {@code EtcdException}. */
  ELECTION,
  /**
   * Fails with jetcd's {@code EtcdException}. Callbacks receive it without a {@link
   * CompletionException} around it.
   */
  ADMINISTRATION;

  /** Converts a failure to the exception with which the application's future is completed. */
  Throwable forFuture(Throwable failure) {
    Throwable converted = convert(failure);
    return this == ADMINISTRATION ? converted : new CompletionException(converted);
  }

  /** Converts a failure to the exception that is passed to a listener's {@code onError}. */
  public static Throwable forListener(Throwable failure) {
    return EtcdExceptionFactory.toEtcdException(ADMINISTRATION.convert(failure));
  }

  private Throwable convert(Throwable failure) {
    if (!(failure instanceof EtcdException known)) {
      return failure;
    }
    boolean isGrpc = this == STATUS || this == LOCK;
    if (isGrpc && known.code() == Code.CLOSED && known.attempts() == 0) {
      return new RejectedExecutionException(known.reason(), known);
    }
    Status status = GrpcStatuses.of(known);
    if ((this == LOCK || this == ELECTION) && isFromService(known.code())) {
      status = Status.UNKNOWN.withDescription(status.getDescription()).withCause(known);
    }
    StatusRuntimeException grpc = status.asRuntimeException(new Metadata());
    return isGrpc ? grpc : EtcdExceptionFactory.toEtcdException(status.withCause(grpc));
  }

  /**
   * Returns whether etcd would raise this error inside its lock or election service, where it
   * becomes {@code UNKNOWN}. Errors that are raised before the service is called keep their status
   * code.
   */
  private static boolean isFromService(Code code) {
    return switch (code) {
      case NO_LEADER, NOT_SUPPORTED_FOR_LEARNER, AUTH_FAILED -> false;
      default -> code.text() != null;
    };
  }
}
