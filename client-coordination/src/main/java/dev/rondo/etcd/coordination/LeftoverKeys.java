package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseTimeToLive;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds and deletes leftover lock keys of one session: keys that were released, but have come back,
 * for example through a restore from a backup. The session's lease keeps such a key alive, so all
 * other contenders would wait for it forever. The client cannot always detect a restore, so this
 * class scans the lease's keys once per TTL. Confined to the task loop ({@link Recipes#tasks}).
 *
 * <p>A key without a contender in this process can also belong to a copy of this process, which was
 * started from the same memory image and shares the lease. Such a key must not be deleted. The scan
 * tells the two cases apart as follows:
 *
 * <ol>
 *   <li>The number in each key that was released since the scan before last is remembered. A key
 *       with such a number is a leftover.
 *   <li>Of all earlier releases, only the latest revision is remembered. A key that was created at
 *       or before that revision is also a leftover: if a copy had created it, an earlier scan would
 *       have found it.
 *   <li>Any other key belongs to a copy.
 * </ol>
 */
final class LeftoverKeys {
  /** The keys that were released between two consecutive scans. */
  private static final class Releases {
    final Set<Long> numbers = new HashSet<>();
    Revision newest = Revision.NONE;
  }

  private final AsyncKvClient kv;
  private final AsyncLeaseClient leases;
  private final KeptLease lease;
  private final TaskLoop tasks;
  private final Function<Bytes, OptionalLong> unusedNumber;
  private final Runnable onCopy;
  private Releases recent = new Releases();
  private Releases earlier = new Releases();
  private Revision forgotten = Revision.NONE; // the latest release before those two sets
  private boolean isScanning;
  private @Nullable Timer timer;

  /**
   * Creates an object that does nothing until {@link #start} is called.
   *
   * @param unusedNumber returns the number in a key if the key is one of the session's lock keys
   *     and has no contender in this process; otherwise returns empty
   * @param onCopy called when such a key turns out to belong to a copy of this process
   */
  LeftoverKeys(
      Connection connection,
      KeptLease lease,
      TaskLoop tasks,
      Function<Bytes, OptionalLong> unusedNumber,
      Runnable onCopy) {
    this.kv =
        KvClient.over(connection)
            .async()
            .with(settings -> settings.executor(tasks).background(true).queueUpdate(true));
    this.leases =
        LeaseClient.over(connection)
            .async()
            .with(settings -> settings.executor(tasks).background(true));
    this.lease = lease;
    this.tasks = tasks;
    this.unusedNumber = unusedNumber;
    this.onCopy = onCopy;
  }

  /** Starts the periodic scan, unless it has already been started. */
  void start() {
    if (timer == null) {
      timer = tasks.scheduler().every(lease.ttl(), tasks, this::scan);
    }
  }

  /**
   * Records that the key with this number was released, and no longer existed at the revision
   * {@code deleted}.
   */
  void released(long number, Revision deleted) {
    recent.numbers.add(number);
    recent.newest = Collections.max(List.of(recent.newest, deleted));
  }

  /**
   * Scans the lease's keys. A failed call is not retried here, because the next scan repeats it.
   */
  private void scan() {
    if (isScanning) {
      return;
    }
    isScanning = true;
    var unused =
        leases
            .timeToLiveWithKeys(lease.id())
            .thenCompose(found -> checkAll(found.map(LeaseTimeToLive::keys).orElse(List.of())))
            .whenComplete((none, failure) -> scanFinished(failure));
  }

  private CompletableFuture<Void> checkAll(List<Bytes> keys) {
    return CompletableFuture.allOf(
        keys.stream().map(this::check).toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<?> check(Bytes key) {
    OptionalLong number = unusedNumber.apply(key);
    if (number.isEmpty()) {
      return done();
    }
    if (recent.numbers.contains(number.getAsLong())
        || earlier.numbers.contains(number.getAsLong())) {
      return kv.delete(key);
    }
    return kv.get(key)
        .thenCompose(found -> found.map(this::checkAge).orElseGet(LeftoverKeys::done));
  }

  private CompletableFuture<Void> checkAge(KeyValue unknown) {
    if (unknown.createRevision().compareTo(forgotten) <= 0) {
      return kv.delete(unknown.key()).thenRun(() -> {});
    }
    onCopy.run();
    return done();
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Finishes a scan, and forgets the older set of released numbers unless the scan failed with a
   * transient error. The numbers are forgotten even after other errors, such as a missing
   * permission, because they would otherwise pile up forever.
   */
  private void scanFinished(@Nullable Throwable wrapped) {
    isScanning = false;
    if (wrapped == null) {
      forgotten = Collections.max(List.of(forgotten, earlier.newest));
    } else if (wrapped.getCause() instanceof EtcdException known
        && known.code().category() == Code.Category.RETRY_LATER) {
      return;
    }
    earlier = recent;
    recent = new Releases();
  }

  void stop() {
    Timer.stop(timer);
  }
}
