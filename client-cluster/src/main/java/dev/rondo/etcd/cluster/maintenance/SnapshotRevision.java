package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Revision;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * Reads the store's revision from a downloaded backup file, because etcd does not send the revision
 * with the snapshot.
 *
 * <p>A backup is a bbolt database: a B+ tree of buckets, each of which is itself a B+ tree. In the
 * bucket named "key", each entry's key begins with the revision of a change, so the last entry has
 * the newest revision. Finding that entry requires reading only a few pages.
 */
final class SnapshotRevision {
  // Page layout: each page begins with a header, followed by an array of fixed-size elements. Each
  // element holds the offset of a key that is stored further on in the page.
  private static final int PAGE_TYPE_OFFSET = 8;
  private static final int ELEMENT_COUNT_OFFSET = 10;
  private static final int PAGE_HEADER_SIZE = 16;
  private static final int ELEMENT_SIZE = 16;
  private static final int LEAF = 2;

  // Offsets in the first page, bbolt's meta page, which describes the whole file.
  private static final int FORMAT_OFFSET = 16;
  private static final int PAGE_SIZE_OFFSET = 24;
  private static final int ROOT_BUCKET_OFFSET = 32;
  private static final long FORMAT = 0x2_ed0cdaedL; // version 2 and bbolt's magic number

  private static final int BUCKET_HEADER_SIZE = 16;
  private static final int MAX_KEY_SIZE = 32_768;
  private static final int MAX_DEPTH = 32; // stops the search if corrupt pages form a cycle
  private static final Bytes AFTER_ALL_REVISIONS = Bytes.of(new byte[] {(byte) 0xff});

  private final FileChannel file;

  /**
   * One entry in a B+ tree page.
   *
   * @param position the file offset of the entry's value if the page is a leaf, or of the child
   *     page if the page is a branch
   */
  private record TreeEntry(Bytes key, long position) {}

  private SnapshotRevision(FileChannel file) {
    this.file = file;
  }

  /** Returns the revision, or {@link Revision#NONE} if the file cannot be read as a backup. */
  static Revision of(FileChannel file) {
    try {
      return new SnapshotRevision(file).revision();
    } catch (IOException e) {
      return Revision.NONE; // an unknown revision must not fail the backup
    }
  }

  private Revision revision() throws IOException {
    require(read(FORMAT_OFFSET, Long.BYTES).getLong() == FORMAT);
    long revision = 1; // the revision of a store that has never been written to
    TreeEntry newest = floor(bucket("key"), AFTER_ALL_REVISIONS);
    if (newest != null) {
      revision = Math.max(revision, revisionAt(newest.position() - newest.key().size()));
    }
    // If the newest changes were deletes, a compaction may have removed them from the "key" bucket.
    // The compaction's revision is then the newest revision that the file records.
    TreeEntry compaction = find(bucket("meta"), "scheduledCompactRev");
    if (compaction != null) {
      revision = Math.max(revision, revisionAt(compaction.position()));
    }
    return Revision.of(revision);
  }

  private long revisionAt(long position) throws IOException {
    return read(position, Long.BYTES).order(ByteOrder.BIG_ENDIAN).getLong();
  }

  private long bucket(String name) throws IOException {
    TreeEntry bucket = find(ROOT_BUCKET_OFFSET, name);
    if (bucket == null) {
      throw new IOException("no bucket " + name);
    }
    return bucket.position();
  }

  private @Nullable TreeEntry find(long bucket, String name) throws IOException {
    Bytes key = Bytes.utf8(name);
    TreeEntry found = floor(bucket, key);
    return found != null && found.key().equals(key) ? found : null;
  }

  /**
   * Returns the entry with the greatest key that is less than or equal to {@code limit}, or null if
   * the bucket has no such entry.
   *
   * @param bucket the file offset of the bucket's header
   */
  private @Nullable TreeEntry floor(long bucket, Bytes limit) throws IOException {
    long root = read(bucket, Long.BYTES).getLong();
    // A root page number of 0 means that the bucket is stored inline, right after its header.
    long page = root == 0 ? bucket + BUCKET_HEADER_SIZE : page(root);
    for (int depth = 0; depth < MAX_DEPTH; depth++) {
      boolean isLeaf = unsignedShortAt(page + PAGE_TYPE_OFFSET) == LEAF;
      TreeEntry found = floorInPage(page, isLeaf, limit);
      if (isLeaf || found == null) {
        return found;
      }
      page = found.position();
    }
    throw new IOException("the tree is too deep");
  }

  private @Nullable TreeEntry floorInPage(long page, boolean isLeaf, Bytes limit)
      throws IOException {
    for (long i = unsignedShortAt(page + ELEMENT_COUNT_OFFSET) - 1L; i >= 0; i--) {
      TreeEntry entry = entry(page + PAGE_HEADER_SIZE + i * ELEMENT_SIZE, isLeaf);
      if (entry.key().compareTo(limit) <= 0) {
        return entry;
      }
    }
    return null;
  }

  private TreeEntry entry(long element, boolean isLeaf) throws IOException {
    // A leaf element begins with a flags field, which is skipped. A branch element has none.
    ByteBuffer fields = read(element, ELEMENT_SIZE).position(isLeaf ? Integer.BYTES : 0);
    long keyPosition = element + fields.getInt();
    Bytes key = Bytes.of(read(keyPosition, fields.getInt()).array());
    return new TreeEntry(key, isLeaf ? keyPosition + key.size() : page(fields.getLong()));
  }

  private long page(long number) throws IOException {
    return number * read(PAGE_SIZE_OFFSET, Integer.BYTES).getInt();
  }

  private int unsignedShortAt(long position) throws IOException {
    return Short.toUnsignedInt(read(position, Short.BYTES).getShort());
  }

  private ByteBuffer read(long position, int size) throws IOException {
    require(position >= 0 && size >= 0 && size <= MAX_KEY_SIZE);
    ByteBuffer bytes = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      require(file.read(bytes, position + bytes.position()) >= 0);
    }
    return bytes.flip();
  }

  private static void require(boolean isWellFormed) throws IOException {
    if (!isWellFormed) {
      throw new IOException("not a bbolt database");
    }
  }
}
