package dev.rondo.etcd.companion.data;

import java.io.BufferedInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * A directory of the file system, which nobody else can open until it is closed.
 *
 * <p>It writes with streams and forces with asynchronous channels, because both ignore interrupts.
 * An interrupt of one member's thread would close a {@code FileChannel} for all members.
 */
public final class LocalDisk implements Disk {
  /** Windows cannot open a directory. NTFS logs changes of names in order by itself. */
  private static final boolean IS_POSIX =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

  private final Path directory;
  private final DirectoryLock lock;

  private LocalDisk(Path directory, DirectoryLock lock) {
    this.directory = directory;
    this.lock = lock;
  }

  /**
   * Opens a directory. Creates it, for its owner alone, if it does not exist.
   *
   * @param directory an absolute path
   * @throws IllegalStateException with the reason if it cannot be used
   */
  public static LocalDisk open(Path directory) {
    try {
      create(directory);
      if (Files.isDirectory(directory.resolve("member").resolve("snap"))) {
        throw new IOException(
            "it belongs to etcd, whose files the companion cannot read; use another directory");
      }
      return new LocalDisk(directory, DirectoryLock.acquire(directory));
    } catch (IOException e) {
      throw DataDirectory.refusal(directory.toString(), e);
    }
  }

  private static void create(Path directory) throws IOException {
    var parent = directory.getParent();
    if (parent == null || Files.isDirectory(directory)) {
      return;
    }
    if (Files.isRegularFile(directory)) {
      throw new IOException(directory + " is a file; remove it, or use another path");
    }
    create(parent);
    if (IS_POSIX) {
      var ownerOnly = PosixFilePermissions.fromString("rwx------");
      Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(ownerOnly));
    } else {
      Files.createDirectories(directory);
    }
    forceDirectory(parent);
  }

  @Override
  public List<String> names() throws IOException {
    try (var files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  @Override
  public long size(String name) throws IOException {
    return Files.size(directory.resolve(name));
  }

  @Override
  public InputStream read(String name) throws IOException {
    return new BufferedInputStream(Files.newInputStream(directory.resolve(name)));
  }

  @Override
  public OpenFile write(String name, long length) throws IOException {
    var path = directory.resolve(name);
    var channel =
        AsynchronousFileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      channel.truncate(length);
      return openFile(new FileOutputStream(path.toFile(), /* append= */ true), channel);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static OpenFile openFile(OutputStream file, AsynchronousFileChannel channel) {
    return new OpenFile() {
      @Override
      public void write(byte[] bytes, int offset, int count) throws IOException {
        file.write(bytes, offset, count);
      }

      @Override
      public void force() throws IOException {
        channel.force(true);
      }

      @Override
      public void close() throws IOException {
        try (channel) {
          file.close();
        }
      }
    };
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public void forceNames() throws IOException {
    forceDirectory(directory);
  }

  private static void forceDirectory(Path directory) throws IOException {
    if (IS_POSIX) {
      try (var channel = AsynchronousFileChannel.open(directory)) {
        channel.force(true);
      }
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
