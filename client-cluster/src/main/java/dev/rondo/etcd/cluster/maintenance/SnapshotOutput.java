package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.cluster.internal.SnapshotSink;
import dev.rondo.etcd.wire.SnapshotResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Writes a snapshot to the application's output stream. */
record SnapshotOutput(OutputStream out, SnapshotCall.Origin origin)
    implements SnapshotSink<StreamedSnapshot> {
  @Override
  public void write(SnapshotResponse chunk) {
    try {
      chunk.getBlob().writeTo(out);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  @Override
  public StreamedSnapshot finish(long size, Bytes digest, Optional<String> version) {
    try {
      out.flush();
    } catch (IOException e) {
      throw unwritable(e);
    }
    // The backup's revision cannot be read from a stream, so the member's check is the only proof.
    boolean isCurrent = origin.required() != null && origin.isCheckedMember();
    return new StreamedSnapshot(size, digest, version, !isCurrent);
  }

  private static UncheckedIOException unwritable(IOException cause) {
    return new UncheckedIOException(
        "snapshot: cannot write to the output stream. " + DISCARD_ADVICE, cause);
  }
}
