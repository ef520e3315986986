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
 * The reads and writes of one run of the code that is passed to {@code KvClient.transact}.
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
 * <p>Reads see the store at one revision, and the earlier writes of this run. A key that this run
 * has put has the version 0 and no revisions yet. Writes are sent when the code returns; the last
 * one to a key wins. The slots of exactly-once writes are neither read nor deleted.
 *
 * <p>Reads block. If one throws an {@code EtcdException}, the run does not commit, even if the code
 * catches the exception. On another thread than that of the code, or after the code has returned,
 * all methods throw an {@link IllegalStateException}.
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
   * Reads all keys in a range, in key order. It is a conflict if somebody else adds, changes or
   * deletes one before the commit.
   */
  default List<KeyValue> get(KeyRange range) {
    return get(range, Integer.MAX_VALUE);
  }

  /**
   * Reads the first keys in a range. If the limit is reached, changes after the last of them are no
   * conflict.
   *
   * @param limit at least 1
   */
  List<KeyValue> get(KeyRange range, int limit);

  /** Loads keys, encoded in UTF-8; see {@link #prefetch(Collection)}. */
  default void prefetch(String... keys) {
    requireNonNull(keys, "keys");
    prefetch(Stream.of(keys).map(Bytes::utf8).toList());
  }

  /**
   * Loads keys together, so that reading them needs no further call. Only those that are then read
   * can conflict.
   */
  void prefetch(Collection<Bytes> keys);

  /**
   * Reads the range of {@code cache} from its current snapshot, without calls, and other keys from
   * the store at the revision of that snapshot. Call this method first: it has no effect after a
   * read or another cache, in a repeated run, or if the cache has ended.
   *
   * <p>A commit detects an outdated cache like any conflict. A run that only reads, or throws, may
   * see an earlier state of the store. It is repeated if this connection had seen a later one.
   *
   * @throws IllegalArgumentException if the cache is of another connection or namespace
   */
  void readFrom(KeyCache cache);

  /** Writes a key and its value, both encoded in UTF-8, without a lease. */
  default void put(String key, String value) {
    put(key, value, LeaseId.NONE);
  }

  /** Writes a key without a lease. */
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
   * @throws IllegalArgumentException if the key is empty, or begins with the prefix of the slots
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
