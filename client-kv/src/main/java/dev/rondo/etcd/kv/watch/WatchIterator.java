package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.EtcdException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;

/**
 * A blocking iterator over the event batches of a watch. It is well suited to virtual threads. Only
 * one thread at a time may iterate, but any thread may close the iterator.
 *
 * <pre>{@code
 * try (WatchIterator changes = kv.watchIterator(KeyRange.prefix("orders/"))) {
 *   while (changes.hasNext()) {
 *     for (WatchEvent event : changes.next().events()) {
 *       System.out.println(event.revision());
 *     }
 *   }
 * }
 * }</pre>
 *
 * <p>{@link #hasNext} and {@link #next()} block until a batch arrives. After {@link #close}, {@code
 * hasNext} returns false. If the watch ends by itself, the iterator first returns the remaining
 * batches, and then throws a {@link WatchEndedException}. If the waiting thread is interrupted, the
 * iterator throws an {@link EtcdException} with the code {@code CANCELLED}, and the watch keeps
 * running.
 */
public interface WatchIterator extends Iterator<WatchBatch>, AutoCloseable {
  /** Returns the underlying watch, for example to read its state or its revision. */
  Watch watch();

  /**
   * Waits for the next batch and returns it. The result is empty if no batch arrives within the
   * timeout, or if the watch has been closed.
   *
   * @param timeout the maximum time to wait; zero to return immediately
   * @throws WatchEndedException if the watch has ended by itself and no batches remain
   */
  Optional<WatchBatch> next(Duration timeout);

  /** Closes the watch; see {@link Watch#close}. */
  @Override
  void close();
}
