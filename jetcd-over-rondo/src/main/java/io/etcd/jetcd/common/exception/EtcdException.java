package io.etcd.jetcd.common.exception;

/**
 * An etcd failure with an {@link ErrorCode}. If it reports a failed call, Rondo's own exception is
 * among its causes.
 */
public class EtcdException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode errorCode;

  EtcdException(ErrorCode errorCode, String text, Throwable cause) {
    super(text, cause);
    this.errorCode = errorCode;
  }

  /** Returns the error code, which tells you what kind of failure this is. */
  public ErrorCode getErrorCode() {
    return errorCode;
  }
}
