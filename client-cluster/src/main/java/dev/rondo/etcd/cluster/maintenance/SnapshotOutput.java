package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.cluster.internal.SnapshotSink;
import dev.rondo.etcd.wire.SnapshotResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;

/** Writes a snapshot to the application's output stream. */
final class SnapshotOutput implements SnapshotSink<StreamedSnapshot> {
  private final OutputStream out;
  private final SnapshotCall.Origin origin;
  private final RevisionSearch required;

  SnapshotOutput(OutputStream out, SnapshotCall.Origin origin) {
    this.out = out;
    this.origin = origin;
    this.required =
        new RevisionSearch(Objects.requireNonNullElse(origin.required(), Revision.NONE));
  }

  @Override
  public void write(SnapshotResponse chunk) {
    required.add(chunk.getBlob());
    try {
      chunk.getBlob().writeTo(out);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  @Override
  public StreamedSnapshot finish(long size, Bytes digest, Optional<String> version) {
    if (!required.isFound()) {
      throw origin.tooOld();
    }
    try {
      out.flush();
    } catch (IOException e) {
      throw unwritable(e);
    }
    return new StreamedSnapshot(size, digest, version, origin.required() == null);
  }

  private static UncheckedIOException unwritable(IOException cause) {
    return new UncheckedIOException(
        "snapshot: cannot write to the output stream. " + DISCARD_ADVICE, cause);
  }
}
