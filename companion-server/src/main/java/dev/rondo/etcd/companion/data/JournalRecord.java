package dev.rondo.etcd.companion.data;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.consensus.Journal.CommittedEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The format of a record of the journal, which has all entries that share one force: the length of
 * the body, a checksum of the body, a checksum of the header, and the body.
 *
 * <p>The header's checksum includes the record's position in its file. So a search for records is
 * not misled by a value that contains one.
 */
final class JournalRecord {
  static final int HEADER_BYTES = 3 * Integer.BYTES;
  private static final int ENTRY_HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;
  private static final int BODY_CHECKSUM = Integer.BYTES;
  private static final int HEADER_CHECKSUM = 2 * Integer.BYTES;

  private JournalRecord() {}

  static byte[] encode(long position, List<CommittedEntry> entries) {
    int length = entries.stream().mapToInt(entry -> ENTRY_HEADER_BYTES + entry.data().size()).sum();
    var record = ByteBuffer.allocate(HEADER_BYTES + length).position(HEADER_BYTES);
    for (var entry : entries) {
      record.putLong(entry.index()).putLong(entry.term()).putInt(entry.data().size());
      entry.data().copyTo(record);
    }
    record.putInt(0, length).putInt(BODY_CHECKSUM, checksum(record.slice(HEADER_BYTES, length)));
    return record.putInt(HEADER_CHECKSUM, headerChecksum(position, record)).array();
  }

  /** Returns the body of the record at which the stream stands; null if it is not intact. */
  static @Nullable ByteBuffer readBody(long position, InputStream in) throws IOException {
    var header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES));
    if (!isHeader(position, header)) {
      return null;
    }
    int length = header.getInt(0);
    var body = ByteBuffer.wrap(in.readNBytes(length));
    return body.limit() == length && checksum(body.slice()) == header.getInt(BODY_CHECKSUM)
        ? body
        : null;
  }

  static List<CommittedEntry> entries(ByteBuffer body) {
    var entries = new ArrayList<CommittedEntry>();
    while (body.hasRemaining()) {
      long index = body.getLong();
      long term = body.getLong();
      entries.add(new CommittedEntry(index, term, ByteString.copyFrom(body, body.getInt())));
    }
    return entries;
  }

  /** Returns whether a record begins anywhere after the position at which the stream stands. */
  static boolean beginsAfter(long position, InputStream in) throws IOException {
    var window = in.readNBytes(HEADER_BYTES);
    long at = position;
    for (int next = in.read(); next >= 0; next = in.read()) {
      System.arraycopy(window, 1, window, 0, HEADER_BYTES - 1);
      window[HEADER_BYTES - 1] = (byte) next;
      if (isHeader(++at, ByteBuffer.wrap(window))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isHeader(long position, ByteBuffer header) {
    return header.limit() == HEADER_BYTES
        && header.getInt(0) >= 0
        && header.getInt(HEADER_CHECKSUM) == headerChecksum(position, header);
  }

  /** The lowest bit is always set, so that zeros are never a header. */
  private static int headerChecksum(long position, ByteBuffer header) {
    var checked = ByteBuffer.allocate(2 * Long.BYTES).putLong(position).putLong(header.getLong(0));
    return checksum(checked.flip()) | 1;
  }

  private static int checksum(ByteBuffer bytes) {
    var checksum = new CRC32C();
    checksum.update(bytes);
    return (int) checksum.getValue();
  }
}
