package io.etcd.jetcd.common.exception;

/** Indicates that a lease renewal listener was used after it had been closed. */
public class ClosedKeepAliveListenerException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the code {@code CANCELLED}. */
  public ClosedKeepAliveListenerException() {
    super(ErrorCode.CANCELLED, "the listener for renewals is closed", null);
  }
}
