package dev.rondo.etcd.companion.consensus;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Keeps the committed log beyond the end of the JVM. All members of a cluster share one journal.
 * Safe for use by many threads.
 */
public interface Journal extends AutoCloseable {
  /** The journal of a cluster that lives in memory alone. */
  Journal NONE =
      new Journal() {
        @Override
        public void keep(long index, LongFunction<List<CommittedEntry>> committedFrom) {}

        @Override
        public boolean isSnapshotDue(long index) {
          return false;
        }

        @Override
        public CompletableFuture<Void> save(StateSnapshot snapshot) {
          snapshot.close();
          return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {}
      };

  /** An entry of the log. The data of the consensus' own entries is empty. */
  record CommittedEntry(long index, long term, ByteString data) {}

  /**
   * Returns when all entries up to {@code index} are kept. A member calls this before it applies an
   * entry, so no client sees anything that a crash could undo.
   *
   * @param committedFrom returns all committed entries from an index on, which are kept together
   */
  void keep(long index, LongFunction<List<CommittedEntry>> committedFrom) throws IOException;

  /** Returns whether a member that has just applied this index should {@link #save} its state. */
  boolean isSnapshotDue(long index);

  /** Writes a snapshot in the background, closes it, and drops the entries that it covers. */
  CompletableFuture<Void> save(StateSnapshot snapshot);

  /** Releases threads and files. Call it after the members have stopped. */
  @Override
  void close();
}
