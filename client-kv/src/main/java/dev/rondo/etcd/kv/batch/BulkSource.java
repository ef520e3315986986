package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Bytes;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The elements that the application has given to a {@link BulkCall}, as requests. Its iterator may
 * block, throw or never end. Not safe for use by many threads.
 */
final class BulkSource<E, R> {
  /** An element that has been read. */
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
   * Reports the keys that were not taken as not done, and returns whether these are all. Only a
   * collection is read to its end for that.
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

  /** Passes on the next element, and returns false if there is none. */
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
    } catch (Exception e) { // iterators in Kotlin may throw checked exceptions
      progress.unreadable(e);
      return false;
    }
  }
}
