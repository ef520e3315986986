package io.etcd.jetcd.common.exception;

/** Indicates that a watch was used after it had been closed. */
public class ClosedWatcherException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the code {@code CANCELLED}. */
  public ClosedWatcherException() {
    super(ErrorCode.CANCELLED, "the watch is closed", null);
  }
}
