package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.runtime.DefaultEndHandler;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.balancer.observer.RedactedException;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheSubscription;
import dev.rondo.etcd.kv.range.RangeReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers a cache's changes to one listener, through a bounded queue, so that a slow listener
 * delays neither the cache nor other listeners. When the queue is full, further batches are
 * dropped. After the listener has worked through the queue, it receives one batch with the
 * difference between the last snapshot that it knows and the latest snapshot.
 */
final class CacheNotifier implements CacheSubscription {
  private static final Logger log = LoggerFactory.getLogger(CacheNotifier.class);
  static final int MAX_PENDING_CHANGES = 10_000;
  static final long MAX_PENDING_BYTES = 16L << 20;

  private final CacheContents contents;
  private final CacheListener listener;
  private final SerialExecutor callbacks;
  private final AtomicBoolean isScheduled = new AtomicBoolean(); // deliverAll is pending
  private volatile boolean isClosed;
  private volatile boolean hasBegun;
  private volatile @Nullable TreeSnapshot start; // for onStart; null until begin and after delivery

  private final ReentrantLock lock = new ReentrantLock(); // acquire after the lock of contents
  private final Deque<CacheBatch> waiting = new ArrayDeque<>(); // guarded by lock
  private int changes; // in the queue; guarded by lock
  private long bytes; // in the queue; guarded by lock
  private long deliveredNumber; // snapshot number after all queued batches; guarded by lock
  private @Nullable TreeSnapshot differenceBase; // base for a pending difference; guarded by lock

  CacheNotifier(CacheContents contents, CacheListener listener, Executor executor) {
    this.contents = contents;
    this.listener = listener;
    this.callbacks = new SerialExecutor(executor, "a cache listener");
  }

  /** Queues the first snapshot, to be delivered after {@link #wake}. Called once. */
  void begin(TreeSnapshot first) {
    lock.lock();
    try {
      start = first;
      hasBegun = true;
      deliveredNumber = first.number();
    } finally {
      lock.unlock();
    }
  }

  boolean hasBegun() {
    return hasBegun;
  }

  /**
   * Queues the batch that leads from {@code before} to {@code after}, to be delivered after {@link
   * #wake}.
   */
  void offer(TreeSnapshot before, TreeSnapshot after, CacheBatch batch) {
    lock.lock();
    try {
      if (differenceBase != null || after.number() <= deliveredNumber) {
        return; // the listener gets these changes as part of a difference
      }
      long size = batch.changes().stream().mapToLong(CacheNotifier::size).sum();
      int count = batch.changes().size();
      if (changes > 0
          && (changes + count > MAX_PENDING_CHANGES || bytes + size > MAX_PENDING_BYTES)) {
        differenceBase = before;
      } else {
        waiting.add(batch);
        changes += count;
        bytes += size;
        deliveredNumber = after.number();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Schedules the delivery of all queued batches. Must be called after each {@link #offer}, while
   * no lock is held.
   */
  void wake() {
    if (isScheduled.compareAndSet(false, true)) {
      callbacks.execute(this::deliverAll);
    }
  }

  private static long size(CacheChange change) {
    if (change instanceof CacheChange.Put put) {
      return RangeReader.size(put.kv()) + put.prevKv().map(RangeReader::size).orElse(0L);
    }
    return RangeReader.size(((CacheChange.Delete) change).prevKv());
  }

  private void deliverAll() {
    isScheduled.set(false); // reset first, so that later batches schedule another delivery
    TreeSnapshot first = start;
    if (first != null) {
      start = null;
      call(() -> listener.onStart(first), () -> "; correct the listener");
    }
    for (Optional<CacheBatch> next = next(); next.isPresent(); next = next()) {
      CacheBatch batch = next.get();
      call(() -> listener.onChange(batch), () -> describe(batch));
    }
  }

  private static String describe(CacheBatch batch) {
    Revision first =
        batch.changes().stream().map(CacheChange::revision).min(Revision::compareTo).orElseThrow();
    return (" on the batch for revisions %s to %s, and may have skipped some of its %d changes;"
            + " use forEachChange to continue with the next change after an exception")
        .formatted(first, batch.revision(), batch.changes().size());
  }

  /**
   * Removes and returns the next queued batch. If the queue is empty but batches were dropped,
   * returns the difference that replaces them.
   */
  private Optional<CacheBatch> next() {
    TreeSnapshot from;
    TreeSnapshot to;
    lock.lock();
    try {
      CacheBatch first = waiting.poll();
      if (first != null) {
        changes -= first.changes().size();
        bytes -= first.changes().stream().mapToLong(CacheNotifier::size).sum();
        return Optional.of(first);
      }
      from = differenceBase;
      to = contents.latest();
      if (from == null || to == null) {
        return Optional.empty();
      }
      differenceBase = null;
      deliveredNumber = to.number();
    } finally {
      lock.unlock();
    }
    List<CacheChange> difference = to.since(from);
    return difference.isEmpty()
        ? Optional.empty()
        : Optional.of(new CacheBatch(to.revision(), difference, true));
  }

  void failed(EtcdException failure) {
    callbacks.execute(
        () -> call(() -> listener.onFailure(failure), () -> "; correct the listener"));
  }

  /**
   * Calls the listener's {@code onEnd}, after all queued batches have been delivered.
   *
   * @return a future that reports whether the listener has handled the end itself, instead of
   *     leaving it to the default {@code onEnd}
   */
  CompletableFuture<Boolean> end(CacheEnd reason) {
    CompletableFuture<Boolean> isHandled = new CompletableFuture<>();
    Runnable onEnd = () -> call(() -> listener.onEnd(reason), () -> "; correct the listener");
    callbacks.execute(() -> isHandled.complete(!isClosed && !DefaultEndHandler.isReachedBy(onEnd)));
    return isHandled;
  }

  /**
   * Runs a listener callback, and logs any exception. {@code where} supplies the part of the
   * warning that describes the batch, if there is one.
   */
  private void call(Runnable callback, Supplier<String> where) {
    if (isClosed) {
      return;
    }
    try {
      callback.run();
    } catch (Throwable e) {
      log.warn("a cache listener threw an exception{}", where.get(), RedactedException.forLog(e));
      notifyError(e);
    }
  }

  private void notifyError(Throwable thrown) {
    try {
      listener.onError(thrown);
    } catch (Throwable e) {
      log.warn(
          "a cache listener threw another exception in onError; correct the listener's onError"
              + " method",
          RedactedException.forLog(e));
    }
  }

  @Override
  public String toString() {
    return "CacheSubscription[isClosed=" + isClosed + "]";
  }

  @Override
  public void close() {
    isClosed = true;
    contents.forget(this);
    lock.lock();
    try {
      waiting.clear();
      differenceBase = null;
    } finally {
      lock.unlock();
    }
  }
}
