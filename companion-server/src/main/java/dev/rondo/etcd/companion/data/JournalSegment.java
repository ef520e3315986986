package dev.rondo.etcd.companion.data;

import dev.rondo.etcd.companion.data.Disk.OpenFile;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A file of the journal, named after the index of its first entry. */
record JournalSegment(long firstIndex) {
  static final JournalSegment FIRST = new JournalSegment(1);
  private static final Pattern NAME = Pattern.compile("companion-(\\d{16})\\.journal");

  String name() {
    return String.format(Locale.ROOT, "companion-%016d.journal", firstIndex);
  }

  /** Returns all segments, the oldest first. */
  static List<JournalSegment> all(Disk disk) throws IOException {
    return disk.names().stream()
        .sorted()
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .map(name -> new JournalSegment(Long.parseLong(name.group(1))))
        .toList();
  }

  /** Returns the segment where the entry after a snapshot belongs, and all later ones. */
  static List<JournalSegment> after(long snapshotIndex, Disk disk) throws IOException {
    var all = all(disk);
    for (int i = all.size() - 1; i >= 0; i--) {
      if (all.get(i).firstIndex <= snapshotIndex + 1) {
        return all.subList(i, all.size());
      }
    }
    throw missing(snapshotIndex + 1);
  }

  static IOException missing(long index) {
    return new IOException(
        "entry " + index + " of the journal is missing" + DataDirectory.DAMAGE_ADVICE);
  }

  /** Deletes the segments that have no entry after a snapshot. */
  static void deleteCovered(long snapshotIndex, Disk disk) throws IOException {
    long needed = after(snapshotIndex, disk).get(0).firstIndex;
    for (var segment : all(disk)) {
      if (segment.firstIndex < needed) {
        disk.delete(segment.name());
      }
    }
  }

  /** Returns whether the file has nothing but empty records, which format 1 wrote at each stop. */
  boolean hasNoEntry(Disk disk) throws IOException {
    long size = disk.size(name());
    try (var in = disk.read(name())) {
      for (long position = 0; position < size; position += JournalRecord.HEADER_BYTES) {
        var body = JournalRecord.readBody(position, in);
        if (body == null || body.hasRemaining()) {
          return false;
        }
      }
    }
    return true;
  }

  /** Opens or creates the file for records after {@code length} bytes, and forces what it has. */
  OpenFile open(Disk disk, long length) throws IOException {
    var file = disk.write(name(), length);
    try {
      file.force();
      disk.forceNames();
      return file;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }
}
