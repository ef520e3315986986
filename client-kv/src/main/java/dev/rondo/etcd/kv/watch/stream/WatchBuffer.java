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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the batches of a watch until the application has consumed them. The batch that the
 * application is processing still counts towards the limits. The producer ({@link ResumableWatch})
 * never waits for room. There is a single consumer: a listener, an iterator or a reactive
 * subscriber. Thread-safe.
 */
final class WatchBuffer {
  /** The watch that fills the buffer. Its methods may be called on any thread. */
  interface Owner {
    /** Returns the time on the connection's clock. */
    long nanoTime();

    /** Returns the latest time for which all earlier changes were offered to the buffer. */
    long receivedUntil();

    /** Called without the buffer's lock when a batch has been added. */
    void onBatchAdded();

    /**
     * Called without the buffer's lock when half of the buffer is free again after changes did not
     * fit or after {@link #hasJustPassedHalf}, or when the buffer is empty after a resync page was
     * offered.
     */
    void onRoomAvailable();
  }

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
  private final Owner owner;

  // Guarded by this.
  private final Deque<BufferedBatch> entries = new ArrayDeque<>(1); // most watches are idle
  private @Nullable CountDownLatch changed; // null unless the consumer is waiting
  private boolean isTaken; // the consumer is processing the first entry
  private int events;
  private long bytes;
  private boolean wantsRoom; // tell the owner when half of the buffer is free
  private boolean wantsAll; // tell the owner when the buffer is empty

  // Written under the lock.
  private volatile Revision consumed = Revision.NONE;
  private volatile boolean isClosed;
  private volatile @Nullable WatchEnd end;

  WatchBuffer(WatchOptions options, Owner owner) {
    this.maxEvents = options.bufferEvents();
    this.maxBytes = options.bufferBytes();
    this.owner = owner;
  }

  /** Returns the revision up to which all changes were consumed. */
  Revision consumed() {
    return consumed;
  }

  synchronized Backlog backlog() {
    BufferedBatch oldest = entries.peekFirst();
    long age = oldest == null ? 0 : owner.nanoTime() - oldest.addedAt;
    return new Backlog(events, bytes, Duration.ofNanos(age));
  }

  /**
   * Returns the latest time for which all earlier changes are known to have been consumed, in
   * nanoseconds on the connection's clock.
   */
  synchronized long currentAt() {
    BufferedBatch oldest = entries.peekFirst();
    return oldest == null ? owner.receivedUntil() : oldest.currentAt;
  }

  /** Returns why the watch has ended; empty if it has not. */
  Optional<WatchEnd> end() {
    return Optional.ofNullable(end);
  }

  /**
   * Returns why the watch has ended, but only once all batches have been consumed. The result is
   * empty if the buffer has been closed.
   */
  synchronized Optional<WatchEnd> endIfEmpty() {
    return entries.isEmpty() && !isClosed ? Optional.ofNullable(end) : Optional.empty();
  }

  /**
   * Adds as many complete revisions from the start of {@code changes} as fit, and returns the
   * number of events that were added. An empty buffer accepts one revision of any size.
   */
  int offer(List<? extends WatchEvent> changes, ResponseHeader header) {
    int taken;
    synchronized (this) {
      if (isClosed) {
        return changes.size();
      }
      taken = add(changes, header);
      wantsRoom |= taken < changes.size();
    }
    if (taken > 0) {
      owner.onBatchAdded();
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
      List<? extends WatchEvent> fit =
          taken == changes.size() ? changes : changes.subList(0, taken);
      put(new WatchBatch(List.copyOf(fit), header), taken, size, fit.get(taken - 1).revision());
    }
    return taken;
  }

  /**
   * Returns true once when the buffer has become more than half full. {@link Owner#onRoomAvailable}
   * then runs when half of the buffer is free again, and only after that can the result be true
   * again.
   */
  synchronized boolean hasJustPassedHalf() {
    boolean hasPassed = !wantsRoom && !isHalfFree();
    wantsRoom |= hasPassed;
    return hasPassed;
  }

  private boolean isHalfFree() {
    return events <= maxEvents / 2 && bytes <= maxBytes / 2;
  }

  /**
   * Adds a resync page if it fits, and returns whether it did. In either case, {@link
   * Owner#onRoomAvailable} runs the next time that the buffer becomes empty.
   */
  boolean offer(WatchEvent.Resynced part, ResponseHeader header) {
    long size = part.kvs().stream().mapToLong(RangeReader::size).sum();
    int count = Math.max(1, part.kvs().size());
    synchronized (this) {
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
    }
    owner.onBatchAdded();
    return true;
  }

  /**
   * Adds a notification, regardless of the buffer's limits. It replaces a queued notification of
   * the same type, unless changes were added after that notification.
   */
  void offerNotice(WatchEvent notice, ResponseHeader header) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      Revision upTo = max(lastUpTo(), notice.revision());
      removeWaiting(notice.getClass());
      put(new WatchBatch(List.of(notice), header), 0, 0, upTo);
    }
    owner.onBatchAdded();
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
        new BufferedBatch(batch, count, size, owner.nanoTime(), owner.receivedUntil(), upTo));
    events += count;
    bytes += size;
    wakeConsumer();
  }

  /**
   * Records that all changes up to {@code revision} have been added, so that {@link #consumed}
   * reaches that revision once the buffered batches have been consumed.
   */
  synchronized void upTo(Revision revision) {
    BufferedBatch last = entries.peekLast();
    if (last == null) {
      consumed = max(consumed, revision);
    } else {
      last.upTo = max(last.upTo, revision);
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
  synchronized void end(WatchEnd reason) {
    if (!isClosed && end == null) {
      end = reason;
      wakeConsumer();
    }
  }

  /** Discards all batches, and accepts no more. */
  synchronized void close() {
    isClosed = true;
    entries.clear();
    isTaken = false;
    events = 0;
    bytes = 0;
    wakeConsumer();
  }

  /** Takes the next batch, which the consumer must {@link #release}; null if there is none. */
  synchronized @Nullable WatchBatch take() {
    BufferedBatch first = entries.peekFirst();
    if (first == null || isTaken) {
      return null;
    }
    isTaken = true;
    return first.batch;
  }

  /**
   * Waits for a batch and takes it. Returns null if the timeout expires, if the buffer has been
   * closed, or if the watch has ended and the buffer is empty.
   */
  @Nullable WatchBatch await(long nanos) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    CountDownLatch change = changeToAwait();
    if (change != null) {
      var unused = change.await(nanos, TimeUnit.NANOSECONDS);
    }
    return take();
  }

  /**
   * Returns a latch that the next batch, end or close opens, or null if there is no need to wait.
   * Unlike {@link Object#wait}, a latch does not pin a virtual thread to its carrier.
   */
  private synchronized @Nullable CountDownLatch changeToAwait() {
    if (changed == null && entries.isEmpty() && !isClosed && end == null) {
      changed = new CountDownLatch(1);
    }
    return changed;
  }

  private void wakeConsumer() {
    if (changed != null) {
      changed.countDown();
      changed = null;
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Marks the batch that was taken as consumed. */
  void release() {
    boolean isRoomy;
    synchronized (this) {
      if (!isTaken) {
        return; // the buffer was closed in the meantime
      }
      BufferedBatch done = entries.removeFirst();
      isTaken = false;
      events -= done.events;
      bytes -= done.bytes;
      consumed = done.upTo; // can decrease if the store was replaced
      isRoomy = wantsAll ? entries.isEmpty() : wantsRoom && isHalfFree();
      wantsRoom &= !isRoomy;
      wantsAll &= !isRoomy;
    }
    if (isRoomy) {
      owner.onRoomAvailable();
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
