package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a cache, and the notifiers of its listeners. The contents advance from one
 * snapshot to a newer one. Older data is ignored, unless the store was replaced. Readers get the
 * latest snapshot without a lock. Safe for use by multiple threads.
 */
final class CacheContents {
  private final ReentrantLock lock = new ReentrantLock();
  private volatile List<CacheNotifier> notifiers = List.of(); // written under the lock
  private volatile boolean isOver; // written under the lock
  private volatile @Nullable HeldSnapshot latest; // written under the lock
  private volatile boolean isOutdated; // the store was replaced; written under the lock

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
    List<CacheNotifier> told;
    lock.lock();
    try {
      HeldSnapshot before = latest;
      if (isOver || (!isOutdated && loaded.revision().compareTo(revision()) < 0)) {
        return false;
      }
      HeldSnapshot after = before == null ? loaded : loaded.after(before);
      latest = after;
      isOutdated = false;
      if (before != null) {
        told = offer(before, after, after.since(before), true);
      } else {
        told = notifiers;
        told.forEach(notifier -> notifier.begin(after));
      }
    } finally {
      lock.unlock();
    }
    told.forEach(CacheNotifier::wake);
    return true;
  }

  /** Applies changes of whole revisions. Ignores those that the contents already have. */
  void apply(List<WatchEvent> events) {
    List<CacheNotifier> told;
    lock.lock();
    try {
      HeldSnapshot before = latest;
      Revision last = events.get(events.size() - 1).revision();
      if (before == null || last.compareTo(before.revision()) <= 0) {
        return;
      }
      List<CacheChange> changes = new ArrayList<>(events.size());
      HeldSnapshot after = before.with(events, changes);
      latest = after;
      told = offer(before, after, changes, false);
    } finally {
      lock.unlock();
    }
    told.forEach(CacheNotifier::wake);
  }

  /** Offers changes to all notifiers. Returns those to wake, which must happen without the lock. */
  private List<CacheNotifier> offer(
      HeldSnapshot before, HeldSnapshot after, List<CacheChange> changes, boolean isDifference) {
    if (changes.isEmpty()) {
      return List.of();
    }
    var batch = new CacheBatch(after.revision(), changes, isDifference);
    notifiers.forEach(notifier -> notifier.offer(before, after, batch));
    return notifiers;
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
      if (held != null && held.number() == before.number()) {
        advance(revision);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Adds a listener; returns null if the cache has ended. */
  @Nullable CacheNotifier listen(CacheListener listener, Executor executor) {
    CacheNotifier notifier;
    lock.lock();
    try {
      if (isOver) {
        return null;
      }
      notifier = new CacheNotifier(this, listener, executor);
      HeldSnapshot held = latest;
      if (held != null) {
        notifier.begin(held);
      }
      List<CacheNotifier> more = new ArrayList<>(notifiers);
      more.add(notifier);
      notifiers = List.copyOf(more);
    } finally {
      lock.unlock();
    }
    notifier.wake();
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

  boolean isOver() {
    return isOver;
  }

  /** Releases the contents, and removes the listeners. */
  void close() {
    release().forEach(CacheNotifier::close);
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
    return isHandled;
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
