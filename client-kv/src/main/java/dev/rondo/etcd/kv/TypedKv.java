package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.kv.cache.CacheOptions;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.kv.typed.TypedEntry;
import dev.rondo.etcd.kv.typed.TypedListener;
import dev.rondo.etcd.kv.typed.TypedPage;
import dev.rondo.etcd.kv.typed.TypedPutResult;
import dev.rondo.etcd.kv.typed.decode.TypedKeys;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchListener;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The keys below one prefix, with values of one type; see {@link KvClient#typed}. Safe for use by
 * many threads.
 *
 * <pre>{@code
 * TypedKv<Order> orders = kv.typed("orders/", codec);
 * orders.put("17", new Order("paid"));
 * Optional<Order> order = orders.get("17");
 * orders.update("17", old -> new Order(old.isPresent() ? "shipped" : "unknown"));
 * }</pre>
 *
 * <p>Keys are text, without the prefix, and not empty. Each method makes the same requests as the
 * one of {@link KvClient} that it names, with the settings, namespace and guards of that client,
 * and fails in the same ways. A read throws a {@link DecodingException}, which names the key, if a
 * value cannot be decoded.
 *
 * @param <T> the type of the values
 */
public class TypedKv<T> {
  private final KvClient kv;
  private final TypedKeys<T> keys;
  private final AsyncTypedKv<T> direct; // needs no executor: only for Blocking.await

  TypedKv(KvClient kv, TypedKeys<T> keys) {
    this.kv = kv;
    this.keys = keys;
    this.direct = new AsyncTypedKv<>(kv.direct(), keys, /* decodesOnCaller= */ true);
  }

  /** Returns a view with the same operations that does not block. */
  public AsyncTypedKv<T> async() {
    return new AsyncTypedKv<>(kv.async(), keys, /* decodesOnCaller= */ false);
  }

  /**
   * Returns a view whose {@link #list} and pages leave out the values that cannot be decoded, and
   * pass each failure to {@code listener}. By default, one such value makes them fail.
   */
  public TypedKv<T> skippingUndecodable(Consumer<DecodingException> listener) {
    return new TypedKv<>(kv, keys.skipping(listener));
  }

  /** Reads a value, as {@link KvClient#get(String)} does; empty if the key does not exist. */
  public Optional<T> get(String key) {
    return Blocking.await(direct.get(key));
  }

  /** Reads a value together with its revision, for {@link #compareAndSet}. */
  public Optional<TypedEntry<T>> getEntry(String key) {
    return Blocking.await(direct.getEntry(key));
  }

  /** Writes a value, as {@link KvClient#put(String, String)} does. */
  public PutResult put(String key, T value) {
    return Blocking.await(direct.put(key, value));
  }

  /** Writes a value with options, such as a lease or a time to live. */
  public PutResult put(String key, T value, Consumer<PutOptions> options) {
    return Blocking.await(direct.put(key, value, options));
  }

  /** Writes a value if its key does not exist; see {@link KvClient#putIfAbsent(Bytes, Bytes)}. */
  public TypedPutResult<T> putIfAbsent(String key, T value) {
    return putIfAbsent(key, value, LeaseId.NONE);
  }

  /** Writes a value if its key does not exist, and attaches the key to {@code lease}. */
  public TypedPutResult<T> putIfAbsent(String key, T value, LeaseId lease) {
    return Blocking.await(direct.putIfAbsent(key, value, lease));
  }

  /**
   * Writes a value if the mod revision of its key is {@code expected}; see {@link
   * KvClient#compareAndSet(Bytes, Revision, Bytes)}. There is no form that compares values, because
   * equal values may have different encodings.
   *
   * @param expected from {@link #getEntry}, or {@link Revision#NONE} if the key must not exist
   */
  public TypedPutResult<T> compareAndSet(String key, Revision expected, T value) {
    return Blocking.await(direct.compareAndSet(key, expected, value));
  }

  /**
   * Replaces a value atomically with what {@code change} makes of it, and returns the new value.
   * The key keeps its lease. This is a {@link KvClient#transact} with one read and one write.
   *
   * @param change receives empty if the key does not exist. It runs again after a conflict, so it
   *     should have no other effects. If it throws, nothing is written
   */
  public T update(String key, Function<Optional<T>, ? extends T> change) {
    return kv.transact(keys.update(key, change));
  }

  /** Deletes a key, as {@link KvClient#delete(String)} does, and returns whether it existed. */
  public boolean delete(String key) {
    return Blocking.await(direct.delete(key));
  }

  /** Reads all values at one revision, in etcd's order of keys, with a {@link KvClient#scan}. */
  public Map<String, T> list() {
    Map<String, T> values = new LinkedHashMap<>();
    keys.addAll(kv.scan(keys.range()), values);
    return Collections.unmodifiableMap(values);
  }

  /** Reads the first {@code limit} keys, which must be at least 1. */
  public TypedPage<T> page(int limit) {
    return pageAfter("", limit);
  }

  /**
   * Reads the first {@code limit} keys that follow {@code key}, at the newest revision.
   *
   * @param key usually {@link TypedPage#next}. It need not exist; empty for the first page
   */
  public TypedPage<T> pageAfter(String key, int limit) {
    return Blocking.await(direct.pageAfter(key, limit));
  }

  /**
   * Calls {@code listener} with each change from now on; see {@link KvClient#watch(KeyRange,
   * Consumer, WatchListener)}. The watch ends if etcd compacts revisions while it is cut off. To
   * follow the current values in any case, use {@link TypedCache#onChange}.
   */
  public Watch watch(TypedListener<T> listener) {
    return watch(Revision.NONE, listener);
  }

  /** Does the same as {@link #watch(TypedListener)} with the changes from {@code start} on. */
  public Watch watch(Revision start, TypedListener<T> listener) {
    return Blocking.await(direct.watch(start, listener));
  }

  /** Keeps a local copy of all values; see {@link KvClient#cache}. The caller closes it. */
  public TypedCache<T> cache() {
    return cache(options -> {});
  }

  /** Does the same as {@link #cache()} with options. */
  public TypedCache<T> cache(Consumer<CacheOptions> options) {
    var contents = kv.direct().newContents(keys);
    var opened = direct.cache(options, contents);
    contents.codec().helpUntil(opened, kv.settings().timeout());
    return Blocking.await(opened);
  }

  @Override
  public String toString() {
    return "TypedKv[" + keys + "]";
  }
}
