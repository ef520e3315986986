package io.etcd.jetcd.common.exception;

/** A failure with a code. If a call has failed, Rondo's own exception is among the causes. */
public class EtcdException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode errorCode;

  EtcdException(ErrorCode errorCode, String text, Throwable cause) {
    super(text, cause);
    this.errorCode = errorCode;
  }

  /** Returns the code to branch on. */
  public ErrorCode getErrorCode() {
    return errorCode;
  }
}
