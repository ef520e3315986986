package dev.rondo.etcd.companion.data;

import dev.rondo.etcd.companion.consensus.Journal.CommittedEntry;
import dev.rondo.etcd.companion.consensus.ReplicatedState;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a state from the snapshot and the journal. Changes no file.
 *
 * <p>A record is forced before the next one is written, so a crash can tear only the very last one,
 * which no client has seen. Any other record that is not intact is damage, and so is an end before
 * the entry that the {@link IdentityFile} names.
 */
final class JournalReader {
  private static final Logger log = LoggerFactory.getLogger(JournalReader.class);

  private final Disk disk;
  private final ReplicatedState state;
  private final long snapshotIndex;
  private long lastIndex;

  /**
   * Where the journal continues.
   *
   * @param length of the intact records of the segment
   * @param bytes of the intact records of all segments that were read
   */
  record JournalEnd(
      long snapshotIndex, long lastIndex, JournalSegment segment, long length, long bytes) {}

  private JournalReader(Disk disk, ReplicatedState state, long snapshotIndex) {
    this.disk = disk;
    this.state = state;
    this.snapshotIndex = snapshotIndex;
  }

  /** Restores the state from all entries, of which there must be at least {@code expected}. */
  static JournalEnd restore(Disk disk, ReplicatedState state, long expected) throws IOException {
    return new JournalReader(disk, state, SnapshotFile.load(disk, state)).replayAll(expected);
  }

  private JournalEnd replayAll(long expected) throws IOException {
    var segments = JournalSegment.after(snapshotIndex, disk);
    var newest = segments.get(segments.size() - 1);
    lastIndex = segments.get(0).firstIndex() - 1;
    long length = 0;
    long bytes = 0;
    for (var segment : segments) {
      requireNext(segment.firstIndex());
      length = replay(segment);
      bytes += length;
      checkRest(segment.name(), length, segment.equals(newest));
    }
    if (lastIndex < snapshotIndex) {
      throw JournalSegment.missing(lastIndex + 1);
    }
    checkEnd(newest.name(), length, expected);
    return new JournalEnd(snapshotIndex, lastIndex, newest, length, bytes);
  }

  /** Applies records up to the first that is not intact, and returns their length. */
  private long replay(JournalSegment segment) throws IOException {
    long position = 0;
    try (var in = disk.read(segment.name())) {
      for (var body = JournalRecord.readBody(position, in);
          body != null;
          body = JournalRecord.readBody(position, in)) {
        for (var entry : JournalRecord.entries(body)) {
          apply(entry);
        }
        position += JournalRecord.HEADER_BYTES + body.limit();
      }
    }
    return position;
  }

  private void apply(CommittedEntry entry) throws IOException {
    requireNext(entry.index());
    lastIndex = entry.index();
    if (lastIndex > snapshotIndex) {
      state.apply(entry.index(), entry.term(), entry.data());
    }
  }

  private void requireNext(long index) throws IOException {
    if (index != lastIndex + 1) {
      throw JournalSegment.missing(lastIndex + 1);
    }
  }

  private void checkRest(String name, long intact, boolean isNewest) throws IOException {
    if (disk.size(name) == intact) {
      return;
    }
    try (var in = disk.read(name)) {
      in.skipNBytes(intact);
      if (!isNewest || JournalRecord.beginsAfter(intact, in)) {
        throw new IOException(
            name
                + " is damaged at byte "
                + intact
                + ", in the middle of the journal"
                + DataDirectory.DAMAGE_ADVICE);
      }
    }
  }

  private void checkEnd(String name, long intact, long expected) throws IOException {
    if (lastIndex < expected) {
      throw new IOException(
          "%s is damaged at byte %s: the journal ends with entry %s, but should reach entry %s"
                  .formatted(name, intact, lastIndex, expected)
              + DataDirectory.DAMAGE_ADVICE);
    }
    long rest = disk.size(name) - intact;
    if (rest > 0) {
      log.warn(
          "{} in {} ends with an incomplete write of {} bytes, which is dropped; "
              + "this is normal after a crash, and needs no action",
          name,
          disk,
          rest);
    }
  }
}
