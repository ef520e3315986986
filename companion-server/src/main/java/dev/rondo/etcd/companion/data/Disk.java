package dev.rondo.etcd.companion.data;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/**
 * The files of one directory. A change survives a power cut only after it was forced: contents by
 * {@link OpenFile#force}, names by {@link #forceNames}. Callers close a file before they rename,
 * replace or delete it, as Windows demands. {@code toString} names the directory.
 */
public interface Disk extends Closeable {
  List<String> names() throws IOException;

  long size(String name) throws IOException;

  InputStream read(String name) throws IOException;

  /** Opens or creates a file, and cuts it to {@code length} bytes, after which writes continue. */
  OpenFile write(String name, long length) throws IOException;

  /** Renames a file atomically. It replaces a file that has the new name. */
  void rename(String from, String to) throws IOException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  void forceNames() throws IOException;

  /** A file that is being written, without a buffer. */
  abstract class OpenFile extends OutputStream {
    public abstract void force() throws IOException;

    @Override
    public abstract void write(byte[] bytes, int offset, int length) throws IOException;

    @Override
    public final void write(int oneByte) throws IOException {
      write(new byte[] {(byte) oneByte});
    }
  }
}
