package dev.rondo.etcd.cluster.internal;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.wire.SnapshotResponse;
import java.io.IOException;
import java.util.Optional;

/**
 * Receives the data of one {@link SnapshotDownload}. The methods may block, and an exception from
 * them fails the download.
 *
 * @param <T> the result of the download
 */
public interface SnapshotSink<T> {
  /** Ends the message of a download that has failed, if the sink cannot take its data back. */
  String DISCARD_ADVICE = "What has been written is not a valid backup, and must be discarded";

  void write(SnapshotResponse chunk);

  /** Is called after the last chunk, if the digest is right. */
  T finish(long size, Bytes digest, Optional<String> version);

  /** Returns whether {@link #discard} removes what has been written. */
  default boolean canDiscard() {
    return false;
  }

  /** Is called on any thread if the download fails or is cancelled, possibly twice. */
  default void discard() throws IOException {}
}
