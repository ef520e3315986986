package io.etcd.jetcd.maintenance;

/**
 * Holds either a snapshot chunk or an error. This class exists only for compatibility with jetcd,
 * and no client method returns it.
 */
public class SnapshotReaderResponseWithError {
  /** The response, or null if this object holds an error. */
  public SnapshotResponse snapshotResponse;

  /** The error, or null if this object holds a response. */
  public Exception error;

  /** Creates an instance that holds a response. */
  public SnapshotReaderResponseWithError(SnapshotResponse success) {
    snapshotResponse = success;
  }

  /** Creates an instance that holds an error. */
  public SnapshotReaderResponseWithError(Exception failure) {
    error = failure;
  }
}
