package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/**
 * The leases of a connection's latest writes with a time to live, by their keys. When the same keys
 * are written again, the former lease has no key left. Asking etcd for that lease instead would
 * need the permission to read, and fetch the former value. Safe for use by many threads.
 */
final class LatestLeases {
  /** About 8 MB. A lease that is forgotten expires by itself. */
  static final int CAPACITY = 50_000;

  /**
   * Somebody may have just read the former lease, to give it to another key. etcd cannot revoke on
   * the condition that a lease is empty, so that put has to arrive before the check.
   */
  static final Duration GRACE = Duration.ofSeconds(10);

  /** How many former leases of the same keys may wait for the end of their grace. */
  static final int MAX_FORMER = 32;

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

  /** Those in their grace, by the same checksum, the oldest first. Guarded by this. */
  private final Map<Long, List<WrittenLease>> former = new HashMap<>();

  private final Scheduler scheduler;

  LatestLeases(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Records a write, and calls {@code release} in due time for a lease that its keys have lost. */
  void written(List<ByteString> keys, WrittenLease lease, LongConsumer release) {
    long checksum = checksum(keys);
    Consumer<WrittenLease> endGrace =
        lost -> {
          if (removeFormer(checksum, lost) && !lost.expiry().isExpired()) {
            release.accept(lost.id());
          }
        };
    WrittenLease lost = replace(checksum, lease);
    if (lost != null && !lost.mayBeRepeated()) {
      addFormer(checksum, lost).ifPresent(endGrace);
      scheduler.after(GRACE, () -> endGrace.accept(lost));
    }
  }

  /** Returns the earlier lease: the given one if the response to a later write has come first. */
  private synchronized @Nullable WrittenLease replace(long checksum, WrittenLease written) {
    WrittenLease known = leases.remove(checksum);
    boolean isLatest = known == null || WRITE_ORDER.compare(known, written) < 0;
    leases.put(checksum, isLatest ? written : known);
    forgetOldest();
    return isLatest ? known : written;
  }

  /** Returns the lease that is now one too many. */
  private synchronized Optional<WrittenLease> addFormer(long checksum, WrittenLease lease) {
    List<WrittenLease> waiting = former.computeIfAbsent(checksum, none -> new ArrayList<>());
    waiting.add(lease);
    int excess = waiting.size() - MAX_FORMER;
    return excess > 0 ? Optional.of(waiting.get(excess - 1)) : Optional.empty();
  }

  private synchronized boolean removeFormer(long checksum, WrittenLease lease) {
    List<WrittenLease> waiting = former.get(checksum);
    boolean wasWaiting = waiting != null && waiting.remove(lease);
    former.remove(checksum, List.of());
    return wasWaiting;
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
