package dev.rondo.etcd.companion.data;

import dev.rondo.etcd.companion.consensus.Journal;
import dev.rondo.etcd.companion.consensus.StateSnapshot;
import dev.rondo.etcd.companion.data.Disk.OpenFile;
import dev.rondo.etcd.companion.data.JournalReader.JournalEnd;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends committed entries to files. The first member that wants to apply an entry writes it,
 * together with all that are committed by then, and the other members find it done.
 */
final class DiskJournal implements Journal {
  private static final Logger log = LoggerFactory.getLogger(DiskJournal.class);

  private final Disk disk;
  private final JournalSettings settings;
  private final List<Long> founders;
  private volatile long lastIndex; // set under the lock, as is the next
  private volatile long snapshotDueAt;

  // All guarded by this.
  private final SnapshotWriter snapshots;
  private JournalSegment segment;
  private OpenFile file;
  private long position;
  private long snapshotIndex; // of the newest snapshot, which may not be written yet
  private long bytesSinceSnapshot;
  private @Nullable Throwable failure; // ends all writing: the file may end with a part of a record
  private boolean isClosed;

  DiskJournal(Disk disk, JournalSettings settings, List<Long> founders, JournalEnd end)
      throws IOException {
    this.disk = disk;
    this.settings = settings;
    this.founders = founders;
    snapshots = new SnapshotWriter(disk, settings.failed());
    lastIndex = end.lastIndex();
    snapshotIndex = end.snapshotIndex();
    bytesSinceSnapshot = end.bytes();
    segment = end.segment();
    position = end.length();
    file = segment.open(disk, position);
    try {
      markEnd(); // also raises the format, before any entry that older versions would misread
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /**
   * Makes later starts demand all entries up to here. They must be forced, and no snapshot may be
   * in writing, because that needs the same temporary file.
   */
  private void markEnd() throws IOException {
    new IdentityFile(founders, lastIndex).write(disk);
  }

  @Override
  public void keep(long index, LongFunction<List<CommittedEntry>> committedFrom)
      throws IOException {
    if (index <= lastIndex) {
      return;
    }
    synchronized (this) {
      if (index > lastIndex) {
        append(committedFrom.apply(lastIndex + 1));
      }
    }
  }

  private void append(List<CommittedEntry> entries) throws IOException {
    if (failure != null) {
      throw new IOException(failure.getMessage(), failure);
    }
    var record = JournalRecord.encode(position, entries);
    try {
      file.write(record);
      if (settings.fsync()) {
        file.force();
      }
    } catch (IOException | Error e) {
      failure = e;
      throw e;
    }
    position += record.length;
    bytesSinceSnapshot += record.length;
    long last = lastIndex + entries.size();
    if (settings.isSnapshotDue(last - snapshotIndex, bytesSinceSnapshot, snapshots.latestBytes())) {
      snapshotDueAt = last; // at the end of a record, so that it covers the whole segment
    }
    lastIndex = last;
  }

  @Override
  public boolean isSnapshotDue(long index) {
    return index == snapshotDueAt;
  }

  @Override
  public synchronized CompletableFuture<Void> save(StateSnapshot snapshot) {
    if (isClosed || failure != null || snapshot.index() <= snapshotIndex) {
      snapshot.close();
      return snapshots.finished();
    }
    try {
      startSegment();
      snapshotIndex = snapshot.index();
      bytesSinceSnapshot = 0;
      snapshots.submit(snapshot);
    } catch (IOException | Error e) {
      failure = e;
      settings.failed().accept(e);
      snapshot.close();
    }
    return snapshots.finished();
  }

  private void startSegment() throws IOException {
    if (segment.firstIndex() <= lastIndex) {
      file.force(); // even without fsync: only the newest segment may be incomplete
      file.close();
      segment = new JournalSegment(lastIndex + 1);
      position = 0;
      file = segment.open(disk, position);
    }
  }

  /** Marks the end, so that later damage to it is not taken for a torn write. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try (disk;
        var last = file) {
      snapshots.close();
      if (failure == null) {
        last.force();
        markEnd();
      }
    } catch (IOException e) {
      log.warn(
          "cannot close the journal in {}; check the disk. If fsync is off, the "
              + "latest writes may be lost",
          disk,
          e);
    }
  }
}
