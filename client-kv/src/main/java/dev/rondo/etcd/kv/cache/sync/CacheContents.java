package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a cache, and the notifiers of its listeners. The contents advance from one
 * snapshot to a newer one. Older data is ignored, unless the store was replaced. Readers get the
 * latest snapshot without a lock. Safe for use by multiple threads, but only one at a time may load
 * and apply changes.
 */
final class CacheContents {
  private final @Nullable CacheMirror mirror;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile List<CacheNotifier> notifiers = List.of(); // written under the lock
  private volatile boolean isOver; // written under the lock
  private volatile @Nullable HeldSnapshot latest; // written under the lock
  private volatile boolean isOutdated; // the store was replaced; written under the lock
  private volatile boolean isChanging; // the next snapshot is being made; set under the lock

  CacheContents(@Nullable CacheMirror mirror) {
    this.mirror = mirror;
  }

  /** Returns the latest snapshot; null before the first one, and after the end of the cache. */
  @Nullable HeldSnapshot latest() {
    return latest;
  }

  /** Returns the latest snapshot; null if there is none, or if its store was replaced. */
  @Nullable HeldSnapshot current() {
    return isOutdated ? null : latest;
  }

  /**
   * Called when the store was replaced. The next load is accepted even if its revision is lower.
   */
  void outdate() {
    lock.lock();
    try {
      isOutdated = true;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the revision of the latest snapshot; {@link Revision#NONE} if there is none. */
  Revision revision() {
    HeldSnapshot held = latest;
    return held == null ? Revision.NONE : held.revision();
  }

  /**
   * Returns {@code kv}, or the same pair from the contents, so that a key that has not changed is
   * not in memory twice.
   */
  KeyValue known(KeyValue kv) {
    HeldSnapshot held = current();
    KeyValue known = held == null ? null : held.keys().get(kv.key());
    return known != null && known.modRevision().equals(kv.modRevision()) ? known : kv;
  }

  /** Replaces the contents with those of a load, and returns whether it did. Refuses older ones. */
  boolean load(HeldSnapshot loaded) {
    HeldSnapshot before = beginChange();
    try {
      if (isOver || (!isOutdated && loaded.revision().compareTo(revision()) < 0)) {
        return false;
      }
      if (before == null) {
        publish(null, loaded, mirror == null ? List.of() : asPuts(loaded), true);
      } else {
        HeldSnapshot after = loaded.after(before);
        publish(before, after, after.since(before), true);
      }
      return true;
    } finally {
      isChanging = false;
    }
  }

  private static List<CacheChange> asPuts(HeldSnapshot first) {
    return first.keys().values().stream()
        .<CacheChange>map(kv -> new CacheChange.Put(kv, Optional.empty()))
        .toList();
  }

  /** Applies changes of whole revisions. Ignores those that the contents already have. */
  void apply(List<WatchEvent> events) {
    HeldSnapshot before = beginChange();
    try {
      Revision last = events.get(events.size() - 1).revision();
      if (before != null && last.compareTo(before.revision()) > 0) {
        List<CacheChange> changes = new ArrayList<>(events.size());
        publish(before, before.with(events, changes), changes, false);
      }
    } finally {
      isChanging = false;
    }
  }

  /** Returns the latest snapshot, and keeps other threads from advancing it. */
  private @Nullable HeldSnapshot beginChange() {
    lock.lock();
    try {
      isChanging = true;
      return latest;
    } finally {
      lock.unlock();
    }
  }

  /** Updates the mirror, which may run a codec, and then the contents and the listeners. */
  private void publish(
      @Nullable HeldSnapshot before,
      HeldSnapshot after,
      List<CacheChange> changes,
      boolean isDifference) {
    if (mirror != null) {
      mirror.apply(changes);
    }
    List<CacheNotifier> told;
    lock.lock();
    try {
      if (isOver) {
        clearMirror(); // the cache was closed while the mirror took this step
        return;
      }
      latest = after;
      if (isDifference) { // a load
        isOutdated = false;
      }
      told = notifiers;
      if (before == null) {
        told.forEach(notifier -> notifier.begin(after));
      } else if (!changes.isEmpty()) {
        var batch = new CacheBatch(after.revision(), changes, isDifference);
        told.forEach(notifier -> notifier.offer(before, after, batch));
      }
    } finally {
      lock.unlock();
    }
    told.forEach(CacheNotifier::wake);
  }

  /** Called when there are no more changes up to {@code revision}. */
  void advance(Revision revision) {
    lock.lock();
    try {
      HeldSnapshot held = latest;
      if (held != null && revision.compareTo(held.revision()) > 0) {
        latest = held.at(revision);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Advances to {@code revision} if the keys are still those of {@code before}. */
  void advance(HeldSnapshot before, Revision revision) {
    lock.lock();
    try {
      HeldSnapshot held = latest;
      if (!isChanging && held != null && held.number() == before.number()) {
        advance(revision);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Adds a listener; returns null if the cache has ended. */
  @Nullable CacheNotifier listen(CacheListener listener, Executor executor) {
    CacheNotifier notifier;
    HeldSnapshot held;
    lock.lock();
    try {
      if (isOver) {
        return null;
      }
      notifier = new CacheNotifier(this, listener, executor);
      held = latest;
      if (held != null) {
        notifier.begin(held);
      }
      List<CacheNotifier> more = new ArrayList<>(notifiers);
      more.add(notifier);
      notifiers = List.copyOf(more);
    } finally {
      lock.unlock();
    }
    if (held != null) { // an earlier delivery could find a batch, but not yet the start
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

  /** See {@code BackgroundCodec.helpUntil}. */
  void helpUntil(CompletableFuture<?> awaited, Duration timeout) {
    if (mirror != null) {
      mirror.codec().helpUntil(awaited, timeout);
    }
  }

  /** Returns the description of a timeout, which names the codec if the contents wait for one. */
  String explain(String timeout) {
    return mirror == null ? timeout : mirror.codec().explain(timeout);
  }

  boolean isOver() {
    return isOver;
  }

  /** Releases the contents, and removes the listeners. */
  void close() {
    release().forEach(CacheNotifier::close);
    clearMirror();
  }

  /**
   * Releases the contents, and notifies the listeners of the reason.
   *
   * @return whether any of them has handled it
   */
  CompletableFuture<Boolean> end(CacheEnd reason) {
    CompletableFuture<Boolean> isHandled = CompletableFuture.completedFuture(false);
    for (CacheNotifier notifier : release()) {
      isHandled = isHandled.thenCombine(notifier.end(reason), Boolean::logicalOr);
    }
    return isHandled.whenComplete((handled, failure) -> clearMirror()); // listeners read it
  }

  private void clearMirror() {
    if (mirror != null) {
      mirror.clear();
    }
  }

  private List<CacheNotifier> release() {
    lock.lock();
    try {
      isOver = true;
      latest = null;
      List<CacheNotifier> last = notifiers;
      notifiers = List.of();
      return last;
    } finally {
      lock.unlock();
    }
  }
}
