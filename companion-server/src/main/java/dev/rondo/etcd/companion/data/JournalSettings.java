package dev.rondo.etcd.companion.data;

import java.util.function.Consumer;

/**
 * The settings of a journal.
 *
 * @param fsync whether each record is forced to the disk
 * @param snapshotEntries the number of entries after which a snapshot is due
 * @param failed is told when a snapshot cannot be written; must not block
 */
public record JournalSettings(boolean fsync, int snapshotEntries, Consumer<Throwable> failed) {
  private static final long MIN_BYTES = 32 << 20;

  /**
   * Returns whether the entries and bytes since the last snapshot call for another one. The journal
   * may grow with the snapshot, because a large one takes long to write.
   */
  boolean isSnapshotDue(long entries, long bytes, long snapshotBytes) {
    return entries >= snapshotEntries || bytes >= Math.max(MIN_BYTES, snapshotBytes / 2);
  }
}
