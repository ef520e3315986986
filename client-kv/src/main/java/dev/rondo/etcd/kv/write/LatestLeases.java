package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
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
 * Remembers which lease each recent write with the {@code ttl} option gave to its keys. When the
 * same keys are written with {@code ttl} again, their previous lease is left without keys, and can
 * be revoked. There is one instance for each connection. Thread-safe.
 *
 * <p>The alternative would be to ask etcd for the previous lease with {@code prevKv}. But that
 * would need read permission, and would also transfer the previous value.
 */
final class LatestLeases {
  /**
   * The maximum number of writes whose leases are remembered. This many entries take about 8 MB. A
   * lease that is forgotten simply expires.
   */
  static final int CAPACITY = 50_000;

  /**
   * The delay before a key's previous lease is revoked. Somebody may have just read that lease's ID
   * in order to attach another key to it. etcd cannot revoke a lease on the condition that it has
   * no keys, so such a put needs time to arrive before the client checks the lease's keys.
   */
  static final Duration GRACE = Duration.ofSeconds(10);

  /**
   * The maximum number of previous leases of the same keys that may be waiting for their grace
   * period to end. Beyond this number, the oldest lease is released early.
   */
  static final int MAX_FORMER = 32;

  /**
   * The lease to which a write has attached its keys.
   *
   * @param epoch the number of restores from a backup before the write. It is needed to order
   *     writes, because a restore lowers the revision.
   * @param mayBeRepeated whether an earlier attempt of the write may still be applied, in which
   *     case the lease must not be revoked
   */
  record WrittenLease(long id, int epoch, long revision, Deadline expiry, boolean mayBeRepeated) {}

  private static final Comparator<WrittenLease> WRITE_ORDER =
      Comparator.comparingInt(WrittenLease::epoch).thenComparingLong(WrittenLease::revision);

  /** The latest lease for each checksum of keys, with the oldest entry first. Guarded by this. */
  private final Map<Long, WrittenLease> leases = new LinkedHashMap<>();

  /**
   * The previous leases that are in their grace period, for each checksum of keys. Each list has
   * the oldest lease first. Guarded by this.
   */
  private final Map<Long, List<WrittenLease>> former = new HashMap<>();

  private final Scheduler scheduler;

  LatestLeases(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /**
   * Records a write. If its keys had a lease from an earlier write, passes that lease's ID to
   * {@code release} after the grace period.
   */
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

  /**
   * Stores the lease of the later write, and returns the lease of the earlier write, or null if
   * these keys had no entry. Responses can arrive out of order, so the earlier lease may be {@code
   * written} itself.
   */
  private synchronized @Nullable WrittenLease replace(long checksum, WrittenLease written) {
    WrittenLease known = leases.remove(checksum);
    boolean isLatest = known == null || WRITE_ORDER.compare(known, written) < 0;
    leases.put(checksum, isLatest ? written : known);
    forgetOldest();
    return isLatest ? known : written;
  }

  /**
   * Starts the grace period of {@code lease}. If more than {@link #MAX_FORMER} leases are then
   * waiting, returns the lease to release early.
   */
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

  /**
   * Returns a checksum that is stored instead of the keys, because keys may be long. A collision is
   * harmless, because a lease that still has a key is never revoked.
   */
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
