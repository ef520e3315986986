package dev.rondo.etcd.companion.data;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Writes a file so that a crash leaves either its old or its new contents. */
final class AtomicFile {
  private static final String TEMPORARY = "companion.tmp";
  private static final int BUFFER_BYTES = 1 << 16;

  private AtomicFile() {}

  /** Writes the contents of a file. */
  interface ContentWriter {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Writes and forces a file and its name. Only one thread may do so at a time. */
  static void write(Disk disk, String name, ContentWriter contents) throws IOException {
    try (var file = disk.write(TEMPORARY, 0)) {
      var out = new BufferedOutputStream(file, BUFFER_BYTES);
      contents.writeTo(out);
      out.flush();
      file.force();
    }
    disk.rename(TEMPORARY, name);
    disk.forceNames();
  }

  /** Deletes what an unfinished write has left. */
  static void cleanUp(Disk disk) throws IOException {
    disk.delete(TEMPORARY);
  }
}
