package dev.rondo.etcd.kv.transact;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.kv.cache.KeyCache;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An optimistic read-modify-write transaction. The function that you pass to {@code
 * KvClient.transact} receives a {@code Transaction}, and reads and writes keys through it:
 *
 * <pre>{@code
 * long visits =
 *     kv.transact(
 *         tx -> {
 *           long next = tx.get("visits").map(found -> found.value(Codec.int64())).orElse(0L) + 1;
 *           tx.put("visits", Long.toString(next));
 *           return next;
 *         });
 * }</pre>
 *
 * <p>The example works because {@link Codec#int64()} stores numbers as decimal text.
 *
 * <p><b>Commits and conflicts.</b> Writes are buffered, and committed atomically when the function
 * returns. If you write a key more than once, the last write wins. If another writer has meanwhile
 * changed something that the function read, that is a <i>conflict</i>: nothing is written, and the
 * client runs the function again with a new {@code Transaction}. The function should therefore have
 * no other side effects.
 *
 * <p><b>Reads.</b> All reads in one run of the function see the store at the same revision, plus
 * the earlier writes of that run. If you read a key that this run has put, its version is 0 and its
 * revisions are {@code Revision.NONE}, because it is not committed yet. Reads block. If a read
 * throws an {@code EtcdException}, the run is not committed, even if your function catches the
 * exception.
 *
 * <p><b>Slots.</b> A transaction never reads or deletes <i>slots</i>, the helper keys that Rondo
 * uses for exactly-once writes (by default under {@code _rondo/slots/}), even if a range includes
 * them.
 *
 * <p>Not thread-safe. All methods throw an {@link IllegalStateException} if they are called on a
 * thread other than the one that runs the function, or after the function has returned.
 */
public interface Transaction {
  /** Reads one key, encoded in UTF-8. Returns empty if the key does not exist. */
  default Optional<KeyValue> get(String key) {
    return get(Bytes.utf8(requireNonNull(key, "key")));
  }

  /** Reads one key. Returns empty if the key does not exist. */
  default Optional<KeyValue> get(Bytes key) {
    return get(KeyRange.key(key)).stream().findAny();
  }

  /**
   * Reads all keys in a range, in key order. If another writer creates, changes or deletes any key
   * in the range before the commit, the transaction has a conflict and runs again.
   */
  default List<KeyValue> get(KeyRange range) {
    return get(range, Integer.MAX_VALUE);
  }

  /**
   * Reads the first {@code limit} keys in a range, in key order. If the result has {@code limit}
   * keys, a change to a key that sorts after the last returned key does not cause a conflict. If
   * the result has fewer keys, any change in the range causes a conflict.
   *
   * @param limit at least 1
   */
  List<KeyValue> get(KeyRange range, int limit);

  /** Encodes the keys in UTF-8, and loads them with {@link #prefetch(Collection)}. */
  default void prefetch(String... keys) {
    requireNonNull(keys, "keys");
    prefetch(Stream.of(keys).map(Bytes::utf8).toList());
  }

  /**
   * Loads several keys with as few requests as possible, so that a later {@code get} for one of
   * them needs no request of its own. A prefetched key can cause a conflict only if you then read
   * it.
   */
  void prefetch(Collection<Bytes> keys);

  /**
   * Makes this transaction read the range of {@code cache} from the cache's current snapshot, which
   * needs no requests. Keys outside that range are read from etcd, at the snapshot's revision.
   *
   * <p>Call this method before the first read. It has no effect after a read, after another cache
   * has been chosen, or if the cache has ended. It also has no effect when the function runs again
   * after a conflict, so a repeated run always reads from etcd.
   *
   * <p>If the cache was out of date, the commit detects that as an ordinary conflict. However, a
   * run that only reads or that throws an exception has no commit. Its result or exception can
   * therefore reach the caller even if it is based on outdated data.
   *
   * <p>There is a limit to how outdated a result can be: it always reflects everything that this
   * connection had seen when the run began, such as the connection's own earlier writes. If the
   * cache was behind that point, and the run only read or threw an exception, the client discards
   * the result or exception. It then runs the function again without the cache, as it does after a
   * conflict.
   *
   * @throws IllegalArgumentException if the cache belongs to another connection or namespace
   */
  void readFrom(KeyCache cache);

  /** Writes a key and its value, both encoded in UTF-8, without a lease. */
  default void put(String key, String value) {
    put(key, value, LeaseId.NONE);
  }

  /** Writes a key without a lease. If the key is attached to a lease, this detaches it. */
  default void put(Bytes key, Bytes value) {
    put(key, value, LeaseId.NONE);
  }

  /** Writes a key and its value, both encoded in UTF-8, and attaches the key to {@code lease}. */
  default void put(String key, String value, LeaseId lease) {
    put(Bytes.utf8(requireNonNull(key, "key")), Bytes.utf8(requireNonNull(value, "value")), lease);
  }

  /**
   * Writes a key, and attaches it to {@code lease}.
   *
   * @param lease {@link LeaseId#NONE} for no lease
   * @throws IllegalArgumentException if the key is empty, or begins with the {@code slotPrefix},
   *     which is reserved for the helper keys of exactly-once writes
   */
  void put(Bytes key, Bytes value, LeaseId lease);

  /** Writes a key, encoded in UTF-8, with a value in bytes. */
  default void put(String key, Bytes value) {
    put(Bytes.utf8(requireNonNull(key, "key")), value);
  }

  /** Writes a key, encoded in UTF-8, with a value that {@code codec} encodes. */
  default <T> void put(String key, T value, Codec<T> codec) {
    put(Bytes.utf8(requireNonNull(key, "key")), value, codec);
  }

  /** Writes a key with a value that {@code codec} encodes. */
  default <T> void put(Bytes key, T value, Codec<T> codec) {
    requireNonNull(codec, "codec");
    put(key, codec.encode(value));
  }

  /** Writes a key, encoded in UTF-8, with a value in bytes, and attaches it to {@code lease}. */
  default void put(String key, Bytes value, LeaseId lease) {
    put(Bytes.utf8(requireNonNull(key, "key")), value, lease);
  }

  /**
   * Writes a key, encoded in UTF-8, with a value that {@code codec} encodes, and attaches it to
   * {@code lease}.
   */
  default <T> void put(String key, T value, Codec<T> codec, LeaseId lease) {
    put(Bytes.utf8(requireNonNull(key, "key")), value, codec, lease);
  }

  /** Writes a key with a value that {@code codec} encodes, and attaches it to {@code lease}. */
  default <T> void put(Bytes key, T value, Codec<T> codec, LeaseId lease) {
    requireNonNull(codec, "codec");
    put(key, codec.encode(value), lease);
  }

  /** Deletes one key, encoded in UTF-8, if it exists. */
  default void delete(String key) {
    delete(KeyRange.key(key));
  }

  /** Deletes one key if it exists. */
  default void delete(Bytes key) {
    delete(KeyRange.key(key));
  }

  /** Deletes all keys in a range. */
  void delete(KeyRange range);
}
