package dev.rondo.etcd.cluster.maintenance;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A temporary file in the directory of its target, which it replaces once it is complete. File
 * names are unique, so concurrent downloads to the same target do not conflict. Safe for use by
 * many threads.
 */
final class PartFile {
  private final Path target;

  // All guarded by this.
  private @Nullable Path path;
  private @Nullable FileChannel channel;
  private boolean isOver;

  PartFile(Path target) {
    this.target = target;
  }

  synchronized void append(ByteBuffer bytes) throws IOException {
    FileChannel file = open();
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
  }

  /** Returns what {@code reader} finds in the data that was appended. */
  synchronized <T> T read(Function<FileChannel, T> reader) throws IOException {
    return reader.apply(open());
  }

  /**
   * Opens the file. Where the system supports file permissions, createTempFile grants access only
   * to the owner.
   */
  private FileChannel open() throws IOException {
    if (isOver) {
      throw new ClosedChannelException();
    }
    if (channel != null) {
      return channel;
    }
    path = Files.createTempFile(target.getParent(), target.getFileName() + ".", ".part");
    channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    return channel;
  }

  /** Forces the data to disk and moves the file to its target. */
  synchronized void moveToTarget() throws IOException {
    FileChannel file = open();
    file.force(true);
    file.close();
    Files.move(Objects.requireNonNull(path), target, StandardCopyOption.ATOMIC_MOVE);
    isOver = true;
  }

  /** Deletes the file unless it was moved to its target. Nothing can be appended afterwards. */
  synchronized void discard() throws IOException {
    if (isOver) {
      return;
    }
    isOver = true;
    try {
      if (channel != null) {
        channel.close();
      }
    } finally {
      if (path != null) {
        Files.deleteIfExists(path);
      }
    }
  }
}
