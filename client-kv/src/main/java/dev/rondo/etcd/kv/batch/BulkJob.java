package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import java.util.List;

/**
 * The operation-specific part of a {@link BulkCall}: turns each input element into a request, and
 * combines the results. Used by one thread at a time.
 *
 * @param <E> the type of the application's input elements
 * @param <R> the result for one element
 * @param <T> the result of the whole operation
 */
public interface BulkJob<E, R, T> {
  /** Returns the key of an element, without the namespace prefix. */
  Bytes key(E element);

  KeyRequest<R> request(Bytes key, E element);

  /** Adds the result for one element. Results are added in the order of the input. */
  void add(R result);

  T result();

  /** Returns the key-value pairs that {@code getAll} has found so far; empty for writes. */
  default List<KeyValue> found() {
    return List.of();
  }
}
