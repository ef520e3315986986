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
 * The chains of exceptions with which jetcd's clients fail. Programs cast to them and count their
 * links, so each is kept as it is. Rondo's exception is added at the end.
 */
public enum FailureStyle {
  /** gRPC's exception. Callbacks get it inside a {@link CompletionException}. */
  STATUS,
  /**
   * As {@link #STATUS}, but errors of etcd have the code {@code UNKNOWN}, as from etcd's lock
   * service.
   */
  LOCK,
  /** As {@link #LOCK}, but with jetcd's exception in front of gRPC's. */
  ELECTION,
  /** jetcd's exception, which callbacks get as it is. */
  ADMINISTRATION;

  /** Returns what a future is completed with. */
  Throwable forFuture(Throwable failure) {
    Throwable converted = convert(failure);
    return this == ADMINISTRATION ? converted : new CompletionException(converted);
  }

  /** Returns what the listener of a stream gets. */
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

  /** Returns whether etcd meets this error in the service, and not before it is called. */
  private static boolean isFromService(Code code) {
    return switch (code) {
      case NO_LEADER, NOT_SUPPORTED_FOR_LEARNER, AUTH_FAILED -> false;
      default -> code.text() != null;
    };
  }
}
