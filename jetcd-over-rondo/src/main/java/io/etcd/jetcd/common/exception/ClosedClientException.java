package io.etcd.jetcd.common.exception;

/** A client was used after {@code close}. */
public class ClosedClientException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the code {@code CANCELLED}. */
  public ClosedClientException(String text) {
    super(ErrorCode.CANCELLED, text, null);
  }
}
