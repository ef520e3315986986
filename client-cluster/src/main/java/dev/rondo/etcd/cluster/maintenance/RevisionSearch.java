package dev.rondo.etcd.cluster.maintenance;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Revision;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Finds out whether a backup contains a revision while the backup streams past. {@link
 * SnapshotRevision} cannot do that, because it needs random access.
 *
 * <p>etcd stores the first change of a revision under a key of 17 bytes: the revision, an
 * underscore and a zero. If a compaction has removed that change, etcd has recorded the
 * compaction's revision in the same form, right after a name that ends with "CompactRev". So this
 * class only has to search for those bytes. Not thread-safe.
 */
final class RevisionSearch {
  private static final int REVISION_SIZE = 17;
  private static final byte[] COMPACTION = "CompactRev".getBytes(US_ASCII);

  private final long wanted;
  private ByteString tail = ByteString.EMPTY; // a record may span two chunks
  private boolean isFound;

  RevisionSearch(Revision revision) {
    wanted = revision.value();
    isFound = wanted <= 1; // an empty store has revision 1
  }

  void add(ByteString chunk) {
    if (isFound) {
      return;
    }
    byte[] bytes = tail.concat(chunk).toByteArray();
    for (int i = 0; i + REVISION_SIZE <= bytes.length && !isFound; i++) {
      isFound = bytes[i + Long.BYTES] == '_' && isProofAt(bytes, i);
    }
    int kept = Math.min(bytes.length, COMPACTION.length + REVISION_SIZE - 1);
    tail = ByteString.copyFrom(bytes, bytes.length - kept, kept);
  }

  private boolean isProofAt(byte[] bytes, int start) {
    ByteBuffer numbers = ByteBuffer.wrap(bytes);
    long revision = numbers.getLong(start);
    if (revision < wanted || numbers.getLong(start + Long.BYTES + 1) != 0) {
      return false;
    }
    int name = start - COMPACTION.length;
    return revision == wanted
        || (name >= 0 && Arrays.equals(bytes, name, start, COMPACTION, 0, COMPACTION.length));
  }

  boolean isFound() {
    return isFound;
  }
}
