package dev.rondo.etcd.companion.data;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps other clusters out of a directory. The operating system releases it with the process. */
final class DirectoryLock implements Closeable {
  private static final String NAME = "companion.lock";

  /** The locked byte lies after the process id, because Windows lets nobody read locked bytes. */
  private static final long LOCKED_BYTE = 1024;

  /** On Unix, a second attempt of the same process would release the lock with its file. */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final RandomAccessFile file;

  private DirectoryLock(Path path, RandomAccessFile file) {
    this.path = path;
    this.file = file;
  }

  static DirectoryLock acquire(Path directory) throws IOException {
    var path = directory.toRealPath().resolve(NAME);
    if (!HELD.add(path)) {
      throw new IOException(
          "another cluster in this process is using it; close that cluster, or use "
              + "another directory");
    }
    try {
      return new DirectoryLock(path, locked(path));
    } catch (IOException | RuntimeException e) {
      HELD.remove(path);
      throw e;
    }
  }

  private static RandomAccessFile locked(Path path) throws IOException {
    var file = new RandomAccessFile(path.toFile(), "rw");
    try {
      if (file.getChannel().tryLock(LOCKED_BYTE, 1, false) == null) {
        var owner = file.readLine();
        throw new IOException(
            (owner == null ? "another process" : "process " + owner)
                + " is using it; stop that process, or use another directory");
      }
      file.writeBytes(ProcessHandle.current().pid() + "\n");
      file.setLength(file.getFilePointer());
      return file;
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    try {
      file.close();
    } finally {
      HELD.remove(path);
    }
  }
}
