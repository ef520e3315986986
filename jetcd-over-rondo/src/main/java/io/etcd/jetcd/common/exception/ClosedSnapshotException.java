package io.etcd.jetcd.common.exception;

/** Indicates that a snapshot was used after it had been closed. */
public class ClosedSnapshotException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the code {@code CANCELLED}. */
  public ClosedSnapshotException() {
    super(ErrorCode.CANCELLED, "the snapshot is closed", null);
  }
}
