package io.etcd.jetcd.maintenance;

/** Either a piece of a snapshot or a failure. No client returns it. */
public class SnapshotReaderResponseWithError {
  /** Null after a failure. */
  public SnapshotResponse snapshotResponse;

  /** Null after a success. */
  public Exception error;

  /** Creates a success. */
  public SnapshotReaderResponseWithError(SnapshotResponse success) {
    snapshotResponse = success;
  }

  /** Creates a failure. */
  public SnapshotReaderResponseWithError(Exception failure) {
    error = failure;
  }
}
