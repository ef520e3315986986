package dev.rondo.etcd.companion.consensus;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** The state that results from the entries of the log. Called by one thread at a time. */
public interface ReplicatedState {

  /**
   * Applies a committed entry. Indexes have no gaps after the last {@link #load}, and are never
   * repeated.
   *
   * @param entry empty for the consensus' own entries, which only advance the index
   */
  void apply(long index, long term, ByteString entry);

  /**
   * Returns the state after the last applied entry. It is written while later entries are applied.
   */
  StateWriter prepare();

  /**
   * Replaces the whole state by one that was saved after the entry at {@code index} was applied.
   */
  void load(long index, long term, InputStream saved) throws IOException;

  /** Writes one fixed state, at most once. Used by a single thread at a time. */
  interface StateWriter extends AutoCloseable {
    void write(OutputStream out) throws IOException;

    @Override
    void close();
  }
}
