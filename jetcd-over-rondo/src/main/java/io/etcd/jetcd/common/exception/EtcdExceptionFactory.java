package io.etcd.jetcd.common.exception;

import io.grpc.Status;

/** Static factory methods for {@link EtcdException} and its subclasses. */
public final class EtcdExceptionFactory {
  /** Returns an exception without a cause. */
  public static EtcdException newEtcdException(ErrorCode errorCode, String text) {
    return newEtcdException(errorCode, text, null);
  }

  /** Returns an exception with a cause. */
  public static EtcdException newEtcdException(ErrorCode errorCode, String text, Throwable cause) {
    return new EtcdException(errorCode, text, cause);
  }

  /**
   * Returns the exception for a watch that needs compacted revisions. {@code oldest} is the oldest
   * revision that is still available.
   */
  public static CompactedException newCompactedException(long oldest) {
    return new CompactedException(oldest);
  }

  /** Returns the exception for a lease renewal listener that has been closed. */
  public static ClosedKeepAliveListenerException newClosedKeepAliveListenerException() {
    return new ClosedKeepAliveListenerException();
  }

  /** Returns the exception for a snapshot that has been closed. */
  public static ClosedSnapshotException newClosedSnapshotException() {
    return new ClosedSnapshotException();
  }

  /** Returns the exception for a watch that has been closed. */
  public static ClosedWatcherException newClosedWatcherException() {
    return new ClosedWatcherException();
  }

  /** Returns the exception for a watch client that has been closed. */
  public static ClosedClientException newClosedWatchClientException() {
    return new ClosedClientException("the client for watches is closed");
  }

  /** Returns the exception for a lease client that has been closed. */
  public static ClosedClientException newClosedLeaseClientException() {
    return new ClosedClientException("the client for leases is closed");
  }

  /**
   * Restores the current thread's interrupt flag, and returns an exception with the code {@code
   * CANCELLED} for the caller to throw.
   */
  public static EtcdException handleInterrupt(InterruptedException interrupt) {
    Thread.currentThread().interrupt();
    return new EtcdException(ErrorCode.CANCELLED, "the thread was interrupted", interrupt);
  }

  /**
   * Returns {@code failure} itself if it is an {@link EtcdException}. Otherwise returns a new
   * exception for its gRPC status.
   */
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
