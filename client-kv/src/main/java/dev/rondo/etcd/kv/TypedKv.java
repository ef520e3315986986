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
 * A typed view of the keys under one prefix, which encodes and decodes their values with a codec.
 * Get an instance from {@link KvClient#typed}. Thread-safe.
 *
 * <pre>{@code
 * TypedKv<Order> orders = kv.typed("orders/", codec);
 * orders.put("17", new Order("paid"));
 * Optional<Order> order = orders.get("17");
 * orders.update("17", old -> new Order(old.isPresent() ? "shipped" : "unknown"));
 * }</pre>
 *
 * <p>Keys are non-empty strings that are relative to the prefix, so the example writes the key
 * {@code orders/17}. The view uses the call settings, namespace and guards of the {@link KvClient}
 * that created it. Each method sends the same requests as the corresponding {@code KvClient}
 * method, and can fail in the same ways. In addition, a read throws a {@link DecodingException} if
 * a value cannot be decoded. That exception includes the key.
 *
 * <p>If a distributed lock, semaphore or election of Rondo has a name under the prefix, lists,
 * pages, watches and caches skip its keys. The keys of other clients' locks and elections cannot be
 * told from records with certainty, so the client logs a warning when it finds one.
 *
 * @param <T> the type of the values
 */
public class TypedKv<T> {
  private final KvClient kv;
  private final TypedKeys<T> keys;
  // Does not use the executor, so its futures must only be passed to Blocking.await.
  private final AsyncTypedKv<T> direct;

  TypedKv(KvClient kv, TypedKeys<T> keys) {
    this.kv = kv;
    this.keys = keys;
    this.direct = new AsyncTypedKv<>(kv.direct(), keys, /* decodesOnCaller= */ true);
  }

  /** Returns the asynchronous form of this view, whose methods return futures. */
  public AsyncTypedKv<T> async() {
    return new AsyncTypedKv<>(kv.async(), keys, /* decodesOnCaller= */ false);
  }

  /**
   * Returns a view whose {@link #list}, {@link #page} and {@link #pageAfter} skip values that
   * cannot be decoded, and report each of them to {@code listener}. By default, a single
   * undecodable value makes these methods fail. In the view's caches, {@link TypedCache#values}
   * skips an undecodable value in the same way if the key has no last good value.
   */
  public TypedKv<T> skippingUndecodable(Consumer<DecodingException> listener) {
    return new TypedKv<>(kv, keys.skipping(listener));
  }

  /** Reads a value, as {@link KvClient#get(String)} does; empty if the key does not exist. */
  public Optional<T> get(String key) {
    return Blocking.await(direct.get(key));
  }

  /**
   * Reads a value together with its mod revision, which you can pass to {@link #compareAndSet}.
   * Returns empty if the key does not exist.
   */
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
   * Writes a value if the key's mod revision is {@code expected}; see {@link
   * KvClient#compareAndSet(Bytes, Revision, Bytes)}. There is no overload that compares values,
   * because etcd compares bytes, and equal objects may have different encodings.
   *
   * @param expected the revision from {@link #getEntry}, or {@link Revision#NONE} if the key must
   *     not exist
   */
  public TypedPutResult<T> compareAndSet(String key, Revision expected, T value) {
    return Blocking.await(direct.compareAndSet(key, expected, value));
  }

  /**
   * Atomically replaces a value with the result of applying {@code change} to it, and returns the
   * new value. The key keeps its lease. This method is a {@link KvClient#transact} with one read
   * and one write.
   *
   * @param change computes the new value from the current one, which is empty if the key does not
   *     exist. The function runs again if another writer changes the key in the meantime, so it
   *     should have no side effects. If it throws an exception, nothing is written.
   */
  public T update(String key, Function<Optional<T>, ? extends T> change) {
    return kv.transact(keys.update(key, change));
  }

  /** Deletes a key, as {@link KvClient#delete(String)} does, and returns whether it existed. */
  public boolean delete(String key) {
    return Blocking.await(direct.delete(key));
  }

  /**
   * Reads all keys and values of this view with a {@link KvClient#scan}, so they all come from the
   * same revision. Returns an unmodifiable map that is sorted by key as etcd sorts keys.
   */
  public Map<String, T> list() {
    Map<String, T> values = new LinkedHashMap<>();
    keys.addAll(kv.scan(keys.range()), values);
    return Collections.unmodifiableMap(values);
  }

  /**
   * Reads the first page of keys and values. Use {@link #pageAfter} for the following pages.
   *
   * @param limit the maximum number of keys in the page; at least 1
   */
  public TypedPage<T> page(int limit) {
    return pageAfter("", limit);
  }

  /**
   * Reads the page of keys and values that follows {@code key}. Each page is read at the newest
   * revision.
   *
   * @param key the cursor, usually {@link TypedPage#next} of the previous page. The key does not
   *     have to exist. An empty string reads the first page.
   * @param limit the maximum number of keys in the page; at least 1
   */
  public TypedPage<T> pageAfter(String key, int limit) {
    return Blocking.await(direct.pageAfter(key, limit));
  }

  /**
   * Notifies {@code listener} of every change from now on; see {@link KvClient#watch(KeyRange,
   * Consumer, WatchListener)}.
   *
   * <p>The watch ends if etcd compacts revisions that the watch has not received yet, for example
   * while the client is disconnected. To keep following the current values even then, use {@link
   * TypedCache#onChange}.
   */
  public Watch watch(TypedListener<T> listener) {
    return watch(Revision.NONE, listener);
  }

  /**
   * Like {@link #watch(TypedListener)}, but delivers the changes from revision {@code start}
   * onwards.
   */
  public Watch watch(Revision start, TypedListener<T> listener) {
    return Blocking.await(direct.watch(start, listener));
  }

  /**
   * Opens a local cache of all values in this view; see {@link KvClient#cache}. Close the cache
   * when you no longer need it.
   */
  public TypedCache<T> cache() {
    return cache(options -> {});
  }

  /** Opens a local cache with options; see {@link #cache()}. */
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
