package io.etcd.jetcd.common.exception;

import io.grpc.Status;

/** Creates exceptions. */
public final class EtcdExceptionFactory {
  /** Returns an exception without a cause. */
  public static EtcdException newEtcdException(ErrorCode errorCode, String text) {
    return newEtcdException(errorCode, text, null);
  }

  /** Returns an exception with a cause. */
  public static EtcdException newEtcdException(ErrorCode errorCode, String text, Throwable cause) {
    return new EtcdException(errorCode, text, cause);
  }

  /** Returns the exception of a watch that needs revisions before {@code oldest}. */
  public static CompactedException newCompactedException(long oldest) {
    return new CompactedException(oldest);
  }

  /** Returns the exception of a closed listener for renewals. */
  public static ClosedKeepAliveListenerException newClosedKeepAliveListenerException() {
    return new ClosedKeepAliveListenerException();
  }

  /** Returns the exception of a closed snapshot. */
  public static ClosedSnapshotException newClosedSnapshotException() {
    return new ClosedSnapshotException();
  }

  /** Returns the exception of a closed watch. */
  public static ClosedWatcherException newClosedWatcherException() {
    return new ClosedWatcherException();
  }

  /** Returns the exception of a closed client for watches. */
  public static ClosedClientException newClosedWatchClientException() {
    return new ClosedClientException("the client for watches is closed");
  }

  /** Returns the exception of a closed client for leases. */
  public static ClosedClientException newClosedLeaseClientException() {
    return new ClosedClientException("the client for leases is closed");
  }

  /** Sets the thread's interrupt flag again, and returns an exception to throw. */
  public static EtcdException handleInterrupt(InterruptedException interrupt) {
    Thread.currentThread().interrupt();
    return new EtcdException(ErrorCode.CANCELLED, "the thread was interrupted", interrupt);
  }

  /** Returns {@code failure} if it has the right type, or else converts its gRPC status. */
  public static EtcdException toEtcdException(Throwable failure) {
    return failure instanceof EtcdException known
        ? known
        : toEtcdException(Status.fromThrowable(failure));
  }

  /** Returns an exception with the code, description and cause of {@code status}. */
  public static EtcdException toEtcdException(Status status) {
    ErrorCode errorCode =
        status.isOk() ? ErrorCode.UNKNOWN : ErrorCode.valueOf(status.getCode().name());
    return new EtcdException(errorCode, status.getDescription(), status.getCause());
  }
}
