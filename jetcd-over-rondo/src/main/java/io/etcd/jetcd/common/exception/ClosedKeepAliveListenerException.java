package io.etcd.jetcd.common.exception;

/** A listener for renewals was used after {@code close}. */
public class ClosedKeepAliveListenerException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the code {@code CANCELLED}. */
  public ClosedKeepAliveListenerException() {
    super(ErrorCode.CANCELLED, "the listener for renewals is closed", null);
  }
}
