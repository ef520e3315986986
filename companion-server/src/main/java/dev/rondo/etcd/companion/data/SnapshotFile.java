package dev.rondo.etcd.companion.data;

import dev.rondo.etcd.companion.consensus.ReplicatedState;
import dev.rondo.etcd.companion.consensus.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/** The file with the latest snapshot: index, term, state, and a checksum of all that. */
final class SnapshotFile {
  static final String NAME = "companion.snapshot";

  private SnapshotFile() {}

  static void write(Disk disk, StateSnapshot snapshot) throws IOException {
    AtomicFile.write(
        disk,
        NAME,
        file -> {
          var checksum = new CRC32C();
          var out = new DataOutputStream(new CheckedOutputStream(file, checksum));
          out.writeLong(snapshot.index());
          out.writeLong(snapshot.term());
          snapshot.writer().write(out);
          out.writeInt((int) checksum.getValue());
        });
  }

  /** Loads the snapshot, and returns the index of the last entry that it covers. */
  static long load(Disk disk, ReplicatedState state) throws IOException {
    try (var in = openIntact(disk)) {
      long index = in.readLong();
      state.load(index, in.readLong(), in);
      return index;
    }
  }

  /** Returns the index of the last entry that the snapshot covers. */
  static long index(Disk disk) throws IOException {
    try (var in = openIntact(disk)) {
      return in.readLong();
    }
  }

  private static DataInputStream openIntact(Disk disk) throws IOException {
    if (!isIntact(disk)) {
      throw new IOException(NAME + " is damaged" + DataDirectory.DAMAGE_ADVICE);
    }
    return new DataInputStream(disk.read(NAME));
  }

  private static boolean isIntact(Disk disk) throws IOException {
    long checked = disk.size(NAME) - Integer.BYTES;
    var checksum = new CRC32C();
    try (var in = new DataInputStream(new CheckedInputStream(disk.read(NAME), checksum))) {
      in.skipNBytes(checked);
      return checked > 0 && (int) checksum.getValue() == in.readInt();
    }
  }
}
