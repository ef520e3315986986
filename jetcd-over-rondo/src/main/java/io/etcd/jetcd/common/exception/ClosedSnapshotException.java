package io.etcd.jetcd.common.exception;

/** A snapshot was used after {@code close}. */
public class ClosedSnapshotException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the code {@code CANCELLED}. */
  public ClosedSnapshotException() {
    super(ErrorCode.CANCELLED, "the snapshot is closed", null);
  }
}
