package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * The leases of a connection's latest writes with a time to live, by their keys. When the same keys
 * are written again, the former lease has no key left. Asking etcd for that lease instead would
 * need the permission to read, and fetch the former value. Safe for use by many threads.
 */
final class LatestLeases {
  /** About 8 MB. A lease that is forgotten expires by itself. */
  static final int CAPACITY = 50_000;

  /**
   * The lease that a write has given to its keys.
   *
   * @param epoch how often the store was restored before, which lowers the revision
   * @param mayBeRepeated whether an earlier attempt of the write may still be applied
   */
  record WrittenLease(long id, int epoch, long revision, Deadline expiry, boolean mayBeRepeated) {}

  private static final Comparator<WrittenLease> WRITE_ORDER =
      Comparator.comparingInt(WrittenLease::epoch).thenComparingLong(WrittenLease::revision);

  /** By the checksum of the keys, the oldest first. Guarded by this. */
  private final Map<Long, WrittenLease> leases = new LinkedHashMap<>();

  /**
   * Records a write, and returns the lease that these keys have lost, if it is worth revoking. That
   * is the given one if the response to a later write has come first.
   */
  synchronized Optional<WrittenLease> replace(List<ByteString> keys, WrittenLease written) {
    long checksum = checksum(keys);
    WrittenLease known = leases.remove(checksum);
    boolean isLatest = known == null || WRITE_ORDER.compare(known, written) < 0;
    leases.put(checksum, isLatest ? written : known);
    forgetOldest();
    return Optional.ofNullable(isLatest ? known : written)
        .filter(lost -> !lost.mayBeRepeated() && !lost.expiry().isExpired());
  }

  private void forgetOldest() {
    Iterator<WrittenLease> oldest = leases.values().iterator();
    while (oldest.hasNext() && (oldest.next().expiry().isExpired() || leases.size() > CAPACITY)) {
      oldest.remove();
    }
  }

  /** Keys may be long. A collision does no harm, because a lease with a key is not revoked. */
  private static long checksum(List<ByteString> keys) {
    return keys.stream()
        .mapToLong(key -> (sum(new CRC32(), key) << Integer.SIZE) | sum(new CRC32C(), key))
        .sorted()
        .reduce(0, (all, next) -> 31 * all + next);
  }

  private static long sum(Checksum algorithm, ByteString key) {
    algorithm.update(key.toByteArray());
    return algorithm.getValue();
  }
}
