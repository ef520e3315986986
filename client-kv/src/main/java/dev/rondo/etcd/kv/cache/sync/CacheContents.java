package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.DamageReports;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Holds the latest snapshot of a cache, and passes changes to the {@link CacheNotifier} of each
 * listener. Each update replaces the snapshot with a newer one. Data with an older revision is
 * ignored, unless etcd's store has been replaced, for example by a restore from a backup.
 *
 * <p>Thread-safe, except that only one thread at a time may call {@link #load} or {@link #apply}.
 * Readers get the latest snapshot without a lock.
 */
final class CacheContents {
  private final @Nullable CacheMirror mirror;
  private final DamageReports damage;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile List<CacheNotifier> notifiers = List.of(); // written under the lock
  private volatile boolean isTerminated; // closed or ended; written under the lock
  private volatile @Nullable TreeSnapshot latest; // written under the lock
  private volatile boolean isOutdated; // the store was replaced; written under the lock
  private volatile boolean isChanging; // an update is in progress; set under the lock

  private volatile int checkedAlarms; // the number of CORRUPT alarms before the last load

  CacheContents(@Nullable CacheMirror mirror, DamageReports damage) {
    this.damage = damage;
    this.mirror = mirror;
  }

  /**
   * Returns the latest snapshot; null before the first load, and once the cache is closed or has
   * ended.
   */
  @Nullable TreeSnapshot latest() {
    return latest;
  }

  /**
   * Returns the latest snapshot; null if there is none, or if etcd's store has been replaced since
   * it was loaded, or if the snapshot may be damaged.
   */
  @Nullable TreeSnapshot current() {
    return isOutdated || mayBeDamaged() ? null : latest;
  }

  /**
   * Returns whether the client has learned of a {@code CORRUPT} alarm since the contents were
   * loaded. Call this method before {@link #latest}, because a load changes both.
   */
  boolean mayBeDamaged() {
    return checkedAlarms != damage.alarmCount() && latest != null;
  }

  /**
   * Marks the contents as outdated because etcd's store has been replaced. The next load is then
   * accepted even if its revision is lower.
   */
  void markOutdated() {
    lock.lock();
    try {
      isOutdated = true;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the revision of the latest snapshot; {@link Revision#NONE} if there is none. */
  Revision revision() {
    TreeSnapshot held = latest;
    return held == null ? Revision.NONE : held.revision();
  }

  /**
   * Returns the cached instance of {@code kv} if the key has not changed, and otherwise {@code kv}
   * itself. This keeps a reload from holding unchanged keys in memory twice.
   */
  KeyValue known(KeyValue kv) {
    TreeSnapshot held = current();
    KeyValue known = held == null ? null : held.keys().get(kv.key());
    return known != null && known.modRevision().equals(kv.modRevision()) ? known : kv;
  }

  /**
   * Replaces the contents with a freshly loaded snapshot. Returns false and changes nothing if the
   * cache is closed or has ended, or if the snapshot is older than contents that are still valid.
   *
   * @param alarmCount how many {@code CORRUPT} alarms the connection had seen before the load began
   */
  boolean load(TreeSnapshot loaded, int alarmCount) {
    TreeSnapshot before = beginChange();
    try {
      if (isTerminated || (!isOutdated && loaded.revision().compareTo(revision()) < 0)) {
        return false;
      }
      if (before == null) {
        publish(
            null, loaded, mirror == null ? List.of() : asPuts(loaded), OptionalInt.of(alarmCount));
      } else {
        TreeSnapshot after = loaded.after(before);
        publish(before, after, after.since(before), OptionalInt.of(alarmCount));
      }
      return true;
    } finally {
      isChanging = false;
    }
  }

  private static List<CacheChange> asPuts(TreeSnapshot first) {
    return first.keys().values().stream()
        .<CacheChange>map(kv -> new CacheChange.Put(kv, Optional.empty()))
        .toList();
  }

  /**
   * Applies watch events, which must cover whole revisions. Events that the contents already
   * include are ignored.
   */
  void apply(List<WatchEvent> events) {
    TreeSnapshot before = beginChange();
    try {
      Revision last = events.get(events.size() - 1).revision();
      if (before != null && last.compareTo(before.revision()) > 0) {
        List<CacheChange> changes = new ArrayList<>(events.size());
        publish(before, before.with(events, changes), changes, OptionalInt.empty());
      }
    } finally {
      isChanging = false;
    }
  }

  /**
   * Returns the latest snapshot, and disables {@link #advance(TreeSnapshot, Revision)} until {@code
   * isChanging} is cleared, so that other threads cannot advance the revision during the update.
   */
  private @Nullable TreeSnapshot beginChange() {
    lock.lock();
    try {
      isChanging = true;
      return latest;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Publishes a new snapshot. The mirror is updated first and without the lock, because it may run
   * the application's codec. Only then do readers and listeners see the snapshot.
   *
   * @param loadAfterAlarms the alarm count of a load; empty if the changes come from watch events
   */
  private void publish(
      @Nullable TreeSnapshot before,
      TreeSnapshot after,
      List<CacheChange> changes,
      OptionalInt loadAfterAlarms) {
    boolean isDifference = loadAfterAlarms.isPresent(); // only a load produces a difference
    if (mirror != null) {
      mirror.apply(changes);
    }
    List<CacheNotifier> told;
    lock.lock();
    try {
      if (isTerminated) {
        clearMirror(); // the cache was closed while the mirror was being updated
        return;
      }
      latest = after;
      if (isDifference) {
        isOutdated = false;
        checkedAlarms = loadAfterAlarms.getAsInt();
      }
      told = notifiers;
      if (before != null && !changes.isEmpty()) {
        var batch = new CacheBatch(after.revision(), changes, isDifference);
        told.stream()
            .filter(CacheNotifier::hasBegun)
            .forEach(notifier -> notifier.offer(before, after, batch));
      }
      if (isDifference && !mayBeDamaged()) {
        told.stream()
            .filter(notifier -> !notifier.hasBegun())
            .forEach(notifier -> notifier.begin(after));
      }
    } finally {
      lock.unlock();
    }
    told.forEach(CacheNotifier::wake);
  }

  /**
   * Advances the revision without changing any key. Called when the watch reports that there are no
   * further changes up to {@code revision}.
   */
  void advance(Revision revision) {
    lock.lock();
    try {
      TreeSnapshot held = latest;
      if (held != null && revision.compareTo(held.revision()) > 0) {
        latest = held.at(revision);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Advances the revision without changing any key, but only if the contents have not been updated
   * since the snapshot {@code before}, and no update is in progress.
   */
  void advance(TreeSnapshot before, Revision revision) {
    lock.lock();
    try {
      TreeSnapshot held = latest;
      if (!isChanging && held != null && held.number() == before.number()) {
        advance(revision);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Adds a listener; returns null if the cache is closed or has ended. */
  @Nullable CacheNotifier listen(CacheListener listener, Executor executor) {
    CacheNotifier notifier;
    TreeSnapshot held;
    lock.lock();
    try {
      if (isTerminated) {
        return null;
      }
      notifier = new CacheNotifier(this, listener, executor);
      held = mayBeDamaged() ? null : latest; // the next load starts the listener
      if (held != null) {
        notifier.begin(held);
      }
      List<CacheNotifier> more = new ArrayList<>(notifiers);
      more.add(notifier);
      notifiers = List.copyOf(more);
    } finally {
      lock.unlock();
    }
    if (held != null) { // if woken earlier, it could deliver a batch before onStart
      notifier.wake();
    }
    return notifier;
  }

  void forget(CacheNotifier notifier) {
    lock.lock();
    try {
      notifiers = notifiers.stream().filter(other -> other != notifier).toList();
    } finally {
      lock.unlock();
    }
  }

  /** Tells the listeners that an attempt to load the range has failed. */
  void failed(EtcdException failure) {
    notifiers.forEach(notifier -> notifier.failed(failure));
  }

  /**
   * If this thread opened the cache from a static initializer, runs the mirror's codec on this
   * thread until {@code awaited} is done. See {@code BackgroundCodec.helpUntil}.
   */
  void helpUntil(CompletableFuture<?> awaited, Duration timeout) {
    if (mirror != null) {
      mirror.codec().helpUntil(awaited, timeout);
    }
  }

  /**
   * Returns the timeout message {@code timeout}. If the mirror's codec is running, appends where it
   * is, since a blocked codec may be the cause.
   */
  String explain(String timeout) {
    return mirror == null ? timeout : mirror.codec().explain(timeout);
  }

  /** See {@link CacheMirror#outdatedFor}. */
  Optional<Duration> mirrorOutdatedFor() {
    return mirror == null ? Optional.empty() : mirror.outdatedFor();
  }

  boolean isTerminated() {
    return isTerminated;
  }

  /** Releases the contents, and removes the listeners. */
  void close() {
    release().forEach(CacheNotifier::close);
    clearMirror();
  }

  /**
   * Releases the contents, and tells the listeners why the cache has ended.
   *
   * @return a future that reports whether any listener has handled the end in its own {@code onEnd}
   */
  CompletableFuture<Boolean> end(CacheEnd reason) {
    CompletableFuture<Boolean> isHandled = CompletableFuture.completedFuture(false);
    for (CacheNotifier notifier : release()) {
      isHandled = isHandled.thenCombine(notifier.end(reason), Boolean::logicalOr);
    }
    // Clear the mirror last, because the listeners read it while their queues are delivered.
    return isHandled.whenComplete((handled, failure) -> clearMirror());
  }

  private void clearMirror() {
    if (mirror != null) {
      mirror.clear();
    }
  }

  private List<CacheNotifier> release() {
    lock.lock();
    try {
      isTerminated = true;
      latest = null;
      List<CacheNotifier> last = notifiers;
      notifiers = List.of();
      return last;
    } finally {
      lock.unlock();
    }
  }
}
