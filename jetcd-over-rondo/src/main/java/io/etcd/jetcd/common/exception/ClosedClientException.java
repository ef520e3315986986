package io.etcd.jetcd.common.exception;

/** Indicates that a client has been closed. */
public class ClosedClientException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the code {@code CANCELLED}. */
  public ClosedClientException(String text) {
    super(ErrorCode.CANCELLED, text, null);
  }
}
