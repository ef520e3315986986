package dev.rondo.etcd.cluster.maintenance;

/**
 * A callback that receives progress reports while {@link MaintenanceClient} downloads a snapshot.
 */
@FunctionalInterface
public interface SnapshotProgress {
  /**
   * Called each time a chunk of the snapshot has been written to the file. The calls are made one
   * at a time, on the connection's own threads. The client requests the next chunk only after this
   * method has returned, so a slow callback slows the download. If this method throws, the download
   * is aborted, and the {@code snapshot} call fails with that exception.
   *
   * @param writtenBytes the number of bytes written so far
   * @param remainingBytes the number of bytes that the server has yet to send, not counting the
   *     digest at the end of the snapshot
   */
  void onProgress(long writtenBytes, long remainingBytes);
}
