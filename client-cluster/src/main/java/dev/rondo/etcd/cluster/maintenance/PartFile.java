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
 * The temporary {@code .part} file to which a snapshot is downloaded. It is created in the target
 * file's directory, and atomically replaces the target file once the download is complete. Each
 * instance uses a unique file name, so concurrent downloads to the same target do not conflict.
 * Thread-safe.
 */
final class PartFile {
  private final Path target;

  // The following fields are guarded by this object's monitor.
  private @Nullable Path path;
  private @Nullable FileChannel channel;
  private boolean isClosed;

  PartFile(Path target) {
    this.target = target;
  }

  synchronized void append(ByteBuffer bytes) throws IOException {
    FileChannel file = open();
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
  }

  /** Applies {@code reader} to the file, so that it can inspect the data written so far. */
  synchronized <T> T read(Function<FileChannel, T> reader) throws IOException {
    return reader.apply(open());
  }

  /**
   * Returns the file's channel, and creates the file on first use. On file systems that support
   * permissions, {@code createTempFile} makes the file accessible only to its owner.
   */
  private FileChannel open() throws IOException {
    if (isClosed) {
      throw new ClosedChannelException();
    }
    if (channel != null) {
      return channel;
    }
    path = Files.createTempFile(target.getParent(), target.getFileName() + ".", ".part");
    channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    return channel;
  }

  /** Flushes the data to disk, and atomically renames the file to the target path. */
  synchronized void moveToTarget() throws IOException {
    FileChannel file = open();
    file.force(true);
    file.close();
    Files.move(Objects.requireNonNull(path), target, StandardCopyOption.ATOMIC_MOVE);
    isClosed = true;
  }

  /**
   * Deletes the temporary file, unless it has already been renamed to the target path. Later calls
   * to {@link #append} fail.
   */
  synchronized void discard() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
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
