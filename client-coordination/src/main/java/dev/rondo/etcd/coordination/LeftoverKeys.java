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
 * Deletes the keys of released locks that a restore from a backup has brought back. Their session
 * keeps them alive, so everybody would wait for them forever. A restore cannot always be detected,
 * so this looks once in each time to live. Used in the recipes' tasks only.
 *
 * <p>A key without a contender may also be that of a copy of this process, and must stay then. The
 * keys that were released since the last two looks are known by their numbers. Those released
 * before are known by their age: a copy's key that is as old would have been found by one of these
 * looks.
 */
final class LeftoverKeys {
  /** The keys that were released between two looks. */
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
  private Revision forgotten = Revision.NONE; // when the keys released before those were gone
  private boolean isLooking;
  private @Nullable Timer timer;

  /**
   * Creates an object that does nothing until {@link #start}.
   *
   * @param unusedNumber returns the number of a key that belongs to the session but has no
   *     contender
   * @param onCopy is called when such a key was not made by this process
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
            .with(settings -> settings.executor(tasks).background(true));
    this.leases =
        LeaseClient.over(connection)
            .async()
            .with(settings -> settings.executor(tasks).background(true));
    this.lease = lease;
    this.tasks = tasks;
    this.unusedNumber = unusedNumber;
    this.onCopy = onCopy;
  }

  /** Starts to look, unless that has happened before. */
  void start() {
    if (timer == null) {
      timer = tasks.scheduler().every(lease.ttl(), tasks, this::look);
    }
  }

  /** Notes that the key with this number was gone at a revision. */
  void released(long number, Revision deleted) {
    recent.numbers.add(number);
    recent.newest = Collections.max(List.of(recent.newest, deleted));
  }

  /** A call that fails is made again the next time. */
  private void look() {
    if (isLooking) {
      return;
    }
    isLooking = true;
    var unused =
        leases
            .timeToLiveWithKeys(lease.id())
            .thenCompose(found -> checkAll(found.map(LeaseTimeToLive::keys).orElse(List.of())))
            .whenComplete((none, failure) -> looked(failure));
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

  /** Forgets numbers even if this user may never look, so that they do not pile up. */
  private void looked(@Nullable Throwable wrapped) {
    isLooking = false;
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
