package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import dev.rondo.etcd.kv.watch.WatchIterator;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link WatchIterator} by taking batches directly from the {@link WatchBuffer} of a
 * watch that has no listener.
 */
final class BufferedWatchIterator implements WatchIterator {
  private static final Duration FOREVER = Duration.ofDays(100_000);

  private final WatchHandle watch;
  private @Nullable WatchBatch next; // taken from the buffer, but not returned yet

  BufferedWatchIterator(WatchHandle watch) {
    this.watch = watch;
  }

  @Override
  public Watch watch() {
    return watch;
  }

  @Override
  public boolean hasNext() {
    return waitFor(FOREVER);
  }

  @Override
  public WatchBatch next() {
    return next(FOREVER)
        .orElseThrow(
            () ->
                new NoSuchElementException(
                    "the watch was closed; check hasNext() before you call next()"));
  }

  @Override
  public Optional<WatchBatch> next(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    Optional<WatchBatch> batch = waitFor(timeout) ? Optional.ofNullable(next) : Optional.empty();
    next = null;
    return batch;
  }

  /**
   * Waits for a batch, and returns whether one is available. Asking for another batch marks the
   * previous batch as consumed.
   */
  private boolean waitFor(Duration timeout) {
    WatchBuffer buffer = watch.buffer();
    if (next != null) {
      return !buffer.isClosed();
    }
    buffer.release();
    try {
      next = buffer.await(Timer.nanos(timeout));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EtcdException.of(Code.CANCELLED, WriteOutcome.NOT_APPLIED, "watch", "interrupted", e);
    }
    if (next == null) {
      throwEnd(buffer);
    }
    return next != null;
  }

  private static void throwEnd(WatchBuffer buffer) {
    WatchEnd end = buffer.end().orElse(null);
    if (end != null && !buffer.isClosed()) {
      throw WatchEndedException.of(end);
    }
  }

  @Override
  public void close() {
    watch.close();
  }

  @Override
  public String toString() {
    return "WatchIterator[" + watch + "]";
  }
}
