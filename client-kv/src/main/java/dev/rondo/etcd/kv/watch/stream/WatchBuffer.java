package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the batches of a watch until the application has consumed them. The batch that the
 * application is processing still counts towards the limits. The producer ({@link ResumableWatch})
 * never waits for room. There is a single consumer: a listener, an iterator or a reactive
 * subscriber. Thread-safe.
 */
final class WatchBuffer {
  /** The number and size of the unconsumed events, and the age of the oldest unconsumed batch. */
  record Backlog(int events, long bytes, Duration age) {}

  private static final class BufferedBatch {
    private final WatchBatch batch;
    private final int events; // 0 for a notification, which does not count towards the limits
    private final long bytes;
    private final long addedAt;
    private final long currentAt; // all changes up to this time are in earlier batches
    private Revision upTo; // the consumed revision once this batch is released

    BufferedBatch(
        WatchBatch batch, int events, long bytes, long addedAt, long currentAt, Revision upTo) {
      this.currentAt = currentAt;
      this.batch = batch;
      this.events = events;
      this.bytes = bytes;
      this.addedAt = addedAt;
      this.upTo = upTo;
    }

    boolean isNoticeOf(Class<? extends WatchEvent> type) {
      return type.isInstance(batch.events().get(0));
    }
  }

  private final int maxEvents;
  private final long maxBytes;
  private final LongSupplier nanoTime;
  private final LongSupplier received;
  private final Runnable batchAvailable;
  private final Runnable roomAvailable;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition(); // signalled on a batch, end or close

  // Guarded by lock.
  private final Deque<BufferedBatch> entries = new ArrayDeque<>();
  private boolean isTaken; // the consumer is processing the first entry
  private int events;
  private long bytes;
  private boolean wantsRoom; // run roomAvailable when half of the buffer is free
  private boolean wantsAll; // run roomAvailable when the buffer is empty

  // Written under the lock.
  private volatile Revision consumed = Revision.NONE;
  private volatile boolean isClosed;
  private volatile @Nullable WatchEnd end;

  /**
   * Creates a buffer. It does not hold its lock when it runs {@code batchAvailable} or {@code
   * roomAvailable}.
   *
   * @param received returns the latest time for which all earlier changes are known to have been
   *     offered to the buffer
   * @param batchAvailable called when a batch has been added
   * @param roomAvailable called when half of the buffer is free again after changes did not fit, or
   *     when the buffer is empty after a resync page was offered
   */
  WatchBuffer(
      WatchOptions options,
      LongSupplier nanoTime,
      LongSupplier received,
      Runnable batchAvailable,
      Runnable roomAvailable) {
    this.maxEvents = options.bufferEvents();
    this.maxBytes = options.bufferBytes();
    this.nanoTime = nanoTime;
    this.received = received;
    this.batchAvailable = batchAvailable;
    this.roomAvailable = roomAvailable;
  }

  /** Returns the revision up to which all changes were consumed. */
  Revision consumed() {
    return consumed;
  }

  Backlog backlog() {
    lock.lock();
    try {
      BufferedBatch oldest = entries.peekFirst();
      long age = oldest == null ? 0 : nanoTime.getAsLong() - oldest.addedAt;
      return new Backlog(events, bytes, Duration.ofNanos(age));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the latest time for which all earlier changes are known to have been consumed, in
   * nanoseconds on the connection's clock.
   */
  long currentAt() {
    lock.lock();
    try {
      BufferedBatch oldest = entries.peekFirst();
      return oldest == null ? received.getAsLong() : oldest.currentAt;
    } finally {
      lock.unlock();
    }
  }

  /** Returns why the watch has ended; empty if it has not. */
  Optional<WatchEnd> end() {
    return Optional.ofNullable(end);
  }

  /**
   * Returns why the watch has ended, but only once all batches have been consumed. The result is
   * empty if the buffer has been closed.
   */
  Optional<WatchEnd> endIfEmpty() {
    lock.lock();
    try {
      return entries.isEmpty() && !isClosed ? Optional.ofNullable(end) : Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Adds as many complete revisions from the start of {@code changes} as fit, and returns the
   * number of events that were added. An empty buffer accepts one revision of any size.
   */
  int offer(List<? extends WatchEvent> changes, ResponseHeader header) {
    int taken;
    lock.lock();
    try {
      if (isClosed) {
        return changes.size();
      }
      taken = add(changes, header);
      wantsRoom |= taken < changes.size();
    } finally {
      lock.unlock();
    }
    if (taken > 0) {
      batchAvailable.run();
    }
    return taken;
  }

  private int add(List<? extends WatchEvent> changes, ResponseHeader header) {
    int taken = 0;
    long size = 0;
    while (taken < changes.size()) {
      Revision revision = changes.get(taken).revision();
      int after = taken;
      long more = 0;
      while (after < changes.size() && changes.get(after).revision().equals(revision)) {
        more += size(changes.get(after));
        after++;
      }
      boolean isFirst = taken == 0 && entries.isEmpty();
      if (!isFirst && (events + after > maxEvents || bytes + size + more > maxBytes)) {
        break;
      }
      size += more;
      taken = after;
    }
    if (taken > 0) {
      List<? extends WatchEvent> fit = changes.subList(0, taken);
      put(new WatchBatch(List.copyOf(fit), header), taken, size, fit.get(taken - 1).revision());
    }
    return taken;
  }

  /**
   * Adds a resync page if it fits, and returns whether it did. In either case, {@code
   * roomAvailable} runs the next time that the buffer becomes empty.
   */
  boolean offer(WatchEvent.Resynced part, ResponseHeader header) {
    long size = part.kvs().stream().mapToLong(RangeReader::size).sum();
    int count = Math.max(1, part.kvs().size());
    lock.lock();
    try {
      if (isClosed) {
        return true;
      }
      wantsAll = true;
      if (!entries.isEmpty() && (events + count > maxEvents || bytes + size > maxBytes)) {
        return false;
      }
      put(
          new WatchBatch(List.of(part), header),
          count,
          size,
          part.isLast() ? part.revision() : lastUpTo());
    } finally {
      lock.unlock();
    }
    batchAvailable.run();
    return true;
  }

  /**
   * Adds a notification, regardless of the buffer's limits. It replaces a queued notification of
   * the same type, unless changes were added after that notification.
   */
  void offerNotice(WatchEvent notice, ResponseHeader header) {
    lock.lock();
    try {
      if (isClosed) {
        return;
      }
      Revision upTo = max(lastUpTo(), notice.revision());
      removeWaiting(notice.getClass());
      put(new WatchBatch(List.of(notice), header), 0, 0, upTo);
    } finally {
      lock.unlock();
    }
    batchAvailable.run();
  }

  /** Removes a queued notification of this type, unless changes were added after it. */
  private void removeWaiting(Class<? extends WatchEvent> type) {
    int waiting = isTaken ? entries.size() - 1 : entries.size();
    Iterator<BufferedBatch> newest = entries.descendingIterator();
    for (; waiting > 0; waiting--) {
      BufferedBatch bufferedBatch = newest.next();
      if (bufferedBatch.events > 0) {
        return;
      }
      if (bufferedBatch.isNoticeOf(type)) {
        newest.remove();
        return;
      }
    }
  }

  private void put(WatchBatch batch, int count, long size, Revision upTo) {
    entries.add(
        new BufferedBatch(batch, count, size, nanoTime.getAsLong(), received.getAsLong(), upTo));
    events += count;
    bytes += size;
    changed.signalAll();
  }

  /**
   * Records that all changes up to {@code revision} have been added, so that {@link #consumed}
   * reaches that revision once the buffered batches have been consumed.
   */
  void upTo(Revision revision) {
    lock.lock();
    try {
      BufferedBatch last = entries.peekLast();
      if (last == null) {
        consumed = max(consumed, revision);
      } else {
        last.upTo = max(last.upTo, revision);
      }
    } finally {
      lock.unlock();
    }
  }

  private Revision lastUpTo() {
    BufferedBatch last = entries.peekLast();
    return last == null ? consumed : last.upTo;
  }

  private static Revision max(Revision one, Revision other) {
    return one.compareTo(other) < 0 ? other : one;
  }

  /** Records that the watch has ended. The buffered batches can still be taken. */
  void end(WatchEnd reason) {
    lock.lock();
    try {
      if (!isClosed && end == null) {
        end = reason;
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Discards all batches, and accepts no more. */
  void close() {
    lock.lock();
    try {
      isClosed = true;
      entries.clear();
      isTaken = false;
      events = 0;
      bytes = 0;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Takes the next batch, which the consumer must {@link #release}; null if there is none. */
  @Nullable WatchBatch take() {
    lock.lock();
    try {
      BufferedBatch first = entries.peekFirst();
      if (first == null || isTaken) {
        return null;
      }
      isTaken = true;
      return first.batch;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits for a batch and takes it. Returns null if the timeout expires, if the buffer has been
   * closed, or if the watch has ended and the buffer is empty.
   */
  @Nullable WatchBatch await(long nanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long left = nanos;
      while (entries.isEmpty() && !isClosed && end == null && left > 0) {
        left = changed.awaitNanos(left);
      }
      return take();
    } finally {
      lock.unlock();
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Marks the batch that was taken as consumed. */
  void release() {
    boolean isRoomy;
    lock.lock();
    try {
      if (!isTaken) {
        return; // the buffer was closed in the meantime
      }
      BufferedBatch done = entries.removeFirst();
      isTaken = false;
      events -= done.events;
      bytes -= done.bytes;
      consumed = done.upTo; // can decrease if the store was replaced
      isRoomy =
          wantsAll
              ? entries.isEmpty()
              : wantsRoom && events <= maxEvents / 2 && bytes <= maxBytes / 2;
      wantsRoom &= !isRoomy;
      wantsAll &= !isRoomy;
    } finally {
      lock.unlock();
    }
    if (isRoomy) {
      roomAvailable.run();
    }
  }

  private static long size(WatchEvent event) {
    if (event instanceof WatchEvent.Put put) {
      return RangeReader.size(put.kv()) + put.prevKv().map(RangeReader::size).orElse(0L);
    }
    if (event instanceof WatchEvent.Delete delete) {
      return delete.key().size() + delete.prevKv().map(RangeReader::size).orElse(0L);
    }
    return 0;
  }
}
