package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import java.util.List;

/**
 * What a {@link BulkCall} does with its elements, and what it makes of the results. Used by one
 * thread at a time.
 *
 * @param <E> an element that the application has given
 * @param <R> the result for one element
 * @param <T> the result for all
 */
public interface BulkJob<E, R, T> {
  /** Returns the key of an element, as the application names it. */
  Bytes key(E element);

  KeyRequest<R> request(Bytes key, E element);

  /** Takes the result for an element. Results come in the order of the elements. */
  void add(R result);

  T result();

  /** Returns the keys that have been read so far. */
  default List<KeyValue> found() {
    return List.of();
  }
}
