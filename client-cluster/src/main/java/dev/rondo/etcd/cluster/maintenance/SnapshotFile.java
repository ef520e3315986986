package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.cluster.internal.SnapshotSink;
import dev.rondo.etcd.wire.SnapshotResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes a snapshot to a file, which it replaces only if the snapshot's revision is recent enough.
 */
final class SnapshotFile implements SnapshotSink<Snapshot> {
  private final Path target;
  private final SnapshotProgress progress;
  private final SnapshotCall.Origin origin;
  private final @Nullable Revision required;
  private final PartFile part;
  private volatile boolean wasTooOld;
  private Revision revision = Revision.NONE;
  private long written;

  SnapshotFile(Path target, SnapshotProgress progress, SnapshotCall.Origin origin) {
    this.target = target;
    this.progress = progress;
    this.origin = origin;
    this.required = origin.required();
    this.part = new PartFile(target);
  }

  @Override
  public void write(SnapshotResponse chunk) {
    if (chunk.hasHeader()) {
      revision = Wire.revision(chunk.getHeader().getRevision());
    }
    try {
      part.append(chunk.getBlob().asReadOnlyByteBuffer());
    } catch (IOException e) {
      throw unwritable(e);
    }
    written += chunk.getBlob().size();
    progress.onProgress(written, chunk.getRemainingBytes());
  }

  @Override
  public Snapshot finish(long size, Bytes digest, Optional<String> version) {
    try {
      if (revision.equals(Revision.NONE)) {
        revision = part.read(SnapshotRevision::of);
      }
      checkRevision();
      part.moveToTarget();
    } catch (IOException e) {
      throw unwritable(e);
    }
    return new Snapshot(target, size, digest, revision, version, required == null);
  }

  /** Returns whether the download has failed because the backup lacks the required revision. */
  boolean wasTooOld() {
    return wasTooOld;
  }

  private void checkRevision() throws IOException {
    if (revision.equals(Revision.NONE)) {
      return; // the format of the file is unknown
    }
    if (required == null) {
      requireNotOlderThanTarget();
    } else if (revision.compareTo(required) < 0) {
      wasTooOld = true;
      throw origin.tooOld();
    }
  }

  private void requireNotOlderThanTarget() throws IOException {
    if (!Files.isRegularFile(target)) {
      return;
    }
    try (FileChannel existing = FileChannel.open(target)) {
      Revision kept = SnapshotRevision.of(existing);
      if (revision.compareTo(kept) < 0) {
        throw origin.failure(
            Code.FAILED_PRECONDITION,
            "no quorum has confirmed the backup, and its revision "
                + revision
                + " is lower than the revision "
                + kept
                + " of the backup in "
                + target
                + ". Take the snapshot from another member, or save it to another file");
      }
    }
  }

  @Override
  public boolean canDiscard() {
    return true;
  }

  @Override
  public void discard() throws IOException {
    part.discard();
  }

  private UncheckedIOException unwritable(IOException cause) {
    return new UncheckedIOException(
        "snapshot: cannot write "
            + target
            + ". Check that the directory is writable and has enough free space",
        cause);
  }
}
