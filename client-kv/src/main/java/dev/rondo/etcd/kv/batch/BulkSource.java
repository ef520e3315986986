package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Bytes;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the application's input for a {@link BulkCall}, and converts each element to a request. The
 * input's iterator may block, throw an exception, or be infinite. Not thread-safe.
 */
final class BulkSource<E, R> {
  /** An input element that has been converted to a request. */
  record Element<R>(Bytes key, KeyRequest<R> request) {}

  private final Iterable<? extends E> elements;
  private final BulkJob<E, R, ?> job;
  private final BulkProgress progress;
  private @Nullable Iterator<? extends E> iterator; // null until the first element is needed
  private @Nullable Element<R> next; // read, but not taken
  private boolean isAtEnd;

  BulkSource(Iterable<? extends E> elements, BulkJob<E, R, ?> job, BulkProgress progress) {
    this.elements = Objects.requireNonNull(elements);
    this.job = job;
    this.progress = progress;
  }

  /** Returns the element that is to be sent next; null at the end, or once the call has stopped. */
  @Nullable Element<R> peek() {
    if (next == null && !progress.isStopped()) {
      read(this::prepare);
    }
    return progress.isStopped() ? null : next;
  }

  void take() {
    next = null;
  }

  private void prepare(Bytes key, E element) {
    try {
      next = new Element<>(key, job.request(key, element));
    } catch (IllegalArgumentException e) {
      progress.invalid(key, e);
    }
  }

  /**
   * Records the remaining keys as not done, and returns whether the end of the input has been
   * reached. Only a {@link Collection} is read to its end for this purpose, because any other
   * {@link Iterable} may be infinite.
   */
  boolean skipRest() {
    if (next != null) {
      progress.neverSent(next.key());
    }
    boolean hasMore = elements instanceof Collection;
    while (hasMore) {
      hasMore = read((key, element) -> progress.neverSent(key));
    }
    return isAtEnd;
  }

  /**
   * Passes the next element to {@code reader}. Returns false at the end of the input, or if reading
   * it throws an exception.
   */
  private boolean read(BiConsumer<Bytes, E> reader) {
    try {
      if (iterator == null) {
        iterator = elements.iterator();
      }
      isAtEnd = isAtEnd || !iterator.hasNext();
      if (!isAtEnd) {
        E element = iterator.next();
        reader.accept(job.key(element), element);
      }
      return !isAtEnd;
    } catch (Exception e) { // Kotlin iterators can throw checked exceptions
      progress.unreadable(e);
      return false;
    }
  }
}
