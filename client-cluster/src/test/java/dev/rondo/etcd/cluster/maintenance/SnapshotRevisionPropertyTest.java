package dev.rondo.etcd.cluster.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.testing.parser.ParserContract;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;

class SnapshotRevisionPropertyTest extends ParserContract {
  private static final int PAGE_SIZE = 96;

  @Override
  protected List<byte[]> samples() {
    return List.of(backup(7, 5));
  }

  @Override
  protected void check(byte[] input) throws IOException {
    assertThat(revisionOf(input).value()).isNotNegative();
  }

  @Property(seed = SEED, tries = 50)
  void findsTheLaterOfTheLastChangeAndTheCompaction(
      @ForAll @LongRange(min = 1) long changed, @ForAll @LongRange(min = 1) long compacted)
      throws IOException {
    assertThat(revisionOf(backup(changed, compacted)).value())
        .isEqualTo(Math.max(changed, compacted));
  }

  private static Revision revisionOf(byte[] backup) throws IOException {
    Path path = Files.write(Files.createTempFile("backup", ".db"), backup);
    try (FileChannel file = FileChannel.open(path)) {
      return SnapshotRevision.of(file);
    } finally {
      Files.delete(path);
    }
  }

  /**
   * Returns a bbolt database with tiny pages, so that most random corruptions hit a byte that the
   * parser reads.
   */
  private static byte[] backup(long changed, long compacted) {
    ByteBuffer file = ByteBuffer.allocate(5 * PAGE_SIZE).order(ByteOrder.LITTLE_ENDIAN);
    file.position(16).putInt(0xed0cdaed).putInt(2).putInt(PAGE_SIZE).putInt(0).putLong(1);
    // The root page lists two buckets, on pages 2 and 4. A leaf element consists of flags, the key
    // offset, the key size and the value size.
    page(file, 1, /* isLeaf= */ true, 2);
    file.putInt(1).putInt(32).putInt(3).putInt(16);
    file.putInt(1).putInt(35).putInt(4).putInt(16);
    file.put("key".getBytes(UTF_8)).putLong(2).putLong(0);
    file.put("meta".getBytes(UTF_8)).putLong(4).putLong(0);
    // A branch element consists of the key offset, the key size and the number of the child page.
    page(file, 2, /* isLeaf= */ false, 1);
    file.putInt(16).putInt(8).putLong(3).putLong(Long.reverseBytes(changed));
    page(file, 3, /* isLeaf= */ true, 1);
    file.putInt(0).putInt(16).putInt(8).putInt(0).putLong(Long.reverseBytes(changed));
    page(file, 4, /* isLeaf= */ true, 1);
    file.putInt(0).putInt(16).putInt(19).putInt(8);
    file.put("scheduledCompactRev".getBytes(UTF_8)).putLong(Long.reverseBytes(compacted));
    return file.array();
  }

  private static void page(ByteBuffer file, int number, boolean isLeaf, int elements) {
    file.position(number * PAGE_SIZE).putLong(number);
    file.putShort((short) (isLeaf ? 2 : 1)).putShort((short) elements).putInt(0);
  }
}
