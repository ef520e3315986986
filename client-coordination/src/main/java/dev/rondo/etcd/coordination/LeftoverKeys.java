package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.coordination.recheck.LatePutSearch;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseTimeToLive;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds and deletes leftover lock keys of one session: keys that were released, but have come back,
 * for example through a restore from a backup or a put that was applied late. The session's lease
 * keeps such a key alive, so all other contenders would wait for it forever. The client cannot
 * always detect a restore, so this class scans the lease's keys once per TTL. Confined to the task
 * loop ({@link Recipes#tasks}).
 *
 * <p>A key without a contender in this process can also belong to a copy of this process, which was
 * started from the same memory image and shares the lease. Such a key must not be deleted. The scan
 * tells the two cases apart as follows:
 *
 * <ol>
 *   <li>The number in each key that was released since the scan before last is remembered, and so
 *       is the number in each key whose put got no response. A key with such a number is a
 *       leftover.
 *   <li>Of all earlier releases, only the latest revision is remembered. A key that was created at
 *       or before that revision is also a leftover: if a copy had created it, an earlier scan would
 *       have found it.
 *   <li>Any other key belongs to a copy.
 * </ol>
 */
final class LeftoverKeys {
  /**
   * Limits the memory for unanswered puts. If a forgotten put is applied, it looks like a copy's.
   */
  private static final int MAX_UNANSWERED = 10_000;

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
  private final Consumer<List<Bytes>> onScan;
  private final Runnable onCopy;
  private final LatePutSearch latePuts;
  private final Map<Long, Bytes> unanswered = new LinkedHashMap<>(); // oldest first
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
   * @param onScan receives the keys that each scan finds
   * @param onCopy called when such a key turns out to belong to a copy of this process
   */
  LeftoverKeys(
      Connection connection,
      KeptLease lease,
      TaskLoop tasks,
      Function<Bytes, OptionalLong> unusedNumber,
      Consumer<List<Bytes>> onScan,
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
    this.onScan = onScan;
    this.onCopy = onCopy;
    this.latePuts = new LatePutSearch(tasks.scheduler(), tasks, this::deleteLatePuts);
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

  /** Records that a put of the released key with this number may still be applied. */
  void expectLatePut(long number, Bytes key) {
    unanswered.put(number, key);
    if (unanswered.size() > MAX_UNANSWERED) {
      unanswered.remove(unanswered.keySet().iterator().next());
    }
    latePuts.start();
  }

  boolean expectsLatePuts() {
    return !unanswered.isEmpty();
  }

  /** Runs between the scans, so that a late put does not block its queue for a whole TTL. */
  private CompletableFuture<?> deleteLatePuts() {
    return list().thenCompose(keys -> checkAll(keys.stream().filter(this::isLatePut).toList()));
  }

  private boolean isLatePut(Bytes key) {
    return unusedNumber.apply(key).stream().anyMatch(unanswered::containsKey);
  }

  /** Lists the lease's keys. If etcd denies that, deletes the late puts before it fails. */
  private CompletableFuture<List<Bytes>> list() {
    return leases
        .timeToLiveWithKeys(lease.id())
        .thenApply(found -> found.map(LeaseTimeToLive::keys).orElse(List.of()))
        .exceptionallyCompose(
            failure ->
                deleteLatePutsIfDenied(failure)
                    .thenCompose(none -> CompletableFuture.failedFuture(failure)));
  }

  /**
   * etcd denies the listing if the application has attached a key that this user may not read.
   * Reading the keys by name works even then, but costs etcd more.
   */
  private CompletableFuture<Void> deleteLatePutsIfDenied(Throwable failure) {
    return expectsLatePuts()
            && CompletionExceptions.unwrapped(failure) instanceof EtcdException known
            && known.code() == Code.PERMISSION_DENIED
        ? kv.getAll(List.copyOf(unanswered.values()))
            .thenCompose(found -> checkAll(List.copyOf(found.keySet())))
        : done();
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
        list()
            .thenCompose(
                keys -> {
                  onScan.accept(keys);
                  return checkAll(keys);
                })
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
        || earlier.numbers.contains(number.getAsLong())
        || unanswered.containsKey(number.getAsLong())) {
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
    } else if (CompletionExceptions.unwrapped(wrapped) instanceof EtcdException known
        && known.code().category() == Code.Category.RETRY_LATER) {
      return;
    }
    earlier = recent;
    recent = new Releases();
  }

  void stop() {
    Timer.stop(timer);
    latePuts.close();
  }
}
