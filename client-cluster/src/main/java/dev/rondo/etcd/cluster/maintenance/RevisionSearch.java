package dev.rondo.etcd.cluster.maintenance;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Revision;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Finds out whether a backup contains a revision while the backup streams past. {@link
 * SnapshotRevision} cannot do that, because it needs random access.
 *
 * <p>etcd stores the first change of a revision under a key of 17 bytes: the revision, an
 * underscore and a zero. If a compaction at that revision has removed the change, etcd has recorded
 * the compaction with the same bytes. So this class only has to search for them. Not thread-safe.
 */
final class RevisionSearch {
  private static final int KEY_SIZE = 17;

  private final byte[] key;
  private ByteString tail = ByteString.EMPTY; // the key may span two chunks
  private boolean isFound;

  RevisionSearch(Revision revision) {
    key = ByteBuffer.allocate(KEY_SIZE).putLong(revision.value()).put((byte) '_').array();
    isFound = revision.value() <= 1; // an empty store has revision 1
  }

  void add(ByteString chunk) {
    if (isFound) {
      return;
    }
    byte[] bytes = tail.concat(chunk).toByteArray();
    for (int i = 0; i + KEY_SIZE <= bytes.length && !isFound; i++) {
      isFound =
          bytes[i + Long.BYTES] == '_' && Arrays.equals(bytes, i, i + KEY_SIZE, key, 0, KEY_SIZE);
    }
    int kept = Math.min(bytes.length, KEY_SIZE - 1);
    tail = ByteString.copyFrom(bytes, bytes.length - kept, kept);
  }

  boolean isFound() {
    return isFound;
  }
}
