package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.kv.cache.CacheOptions;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.kv.typed.TypedEntry;
import dev.rondo.etcd.kv.typed.TypedListener;
import dev.rondo.etcd.kv.typed.TypedPage;
import dev.rondo.etcd.kv.typed.TypedPutResult;
import dev.rondo.etcd.kv.typed.decode.DecodedCache;
import dev.rondo.etcd.kv.typed.decode.DecodedContents;
import dev.rondo.etcd.kv.typed.decode.TypedKeys;
import dev.rondo.etcd.kv.typed.decode.TypedWatchListener;
import dev.rondo.etcd.kv.watch.Watch;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The asynchronous form of {@link TypedKv}. It has the same operations, but returns futures, which
 * behave as described in {@link AsyncKvClient}. Values are encoded on the calling thread, and
 * decoded on the client's executor. Thread-safe.
 *
 * @param <T> the type of the values
 */
public class AsyncTypedKv<T> {
  private final AsyncKvClient kv;
  private final TypedKeys<T> keys;
  private final boolean decodesOnCaller; // true only for TypedKv, whose callers block anyway

  AsyncTypedKv(AsyncKvClient kv, TypedKeys<T> keys, boolean decodesOnCaller) {
    this.kv = kv;
    this.keys = keys;
    this.decodesOnCaller = decodesOnCaller;
  }

  /** See {@link TypedKv#skippingUndecodable}. */
  public AsyncTypedKv<T> skippingUndecodable(Consumer<DecodingException> listener) {
    return new AsyncTypedKv<>(kv, keys.skipping(listener), decodesOnCaller);
  }

  /** See {@link TypedKv#get}. */
  public CompletableFuture<Optional<T>> get(String key) {
    return decode("get", kv.get(keys.key(key)), found -> found.map(keys::decode));
  }

  /** See {@link TypedKv#getEntry}. */
  public CompletableFuture<Optional<TypedEntry<T>>> getEntry(String key) {
    return decode("get", kv.get(keys.key(key)), found -> found.map(keys::entry));
  }

  /** See {@link TypedKv#put(String, Object)}. */
  public CompletableFuture<PutResult> put(String key, T value) {
    return kv.put(keys.key(key), keys.encode(value));
  }

  /** See {@link TypedKv#put(String, Object, Consumer)}. */
  public CompletableFuture<PutResult> put(String key, T value, Consumer<PutOptions> options) {
    return kv.put(keys.key(key), keys.encode(value), options);
  }

  /** See {@link TypedKv#putIfAbsent(String, Object)}. */
  public CompletableFuture<TypedPutResult<T>> putIfAbsent(String key, T value) {
    return putIfAbsent(key, value, LeaseId.NONE);
  }

  /** See {@link TypedKv#putIfAbsent(String, Object, LeaseId)}. */
  public CompletableFuture<TypedPutResult<T>> putIfAbsent(String key, T value, LeaseId lease) {
    return decode(
        "putIfAbsent", kv.putIfAbsent(keys.key(key), keys.encode(value), lease), this::putResult);
  }

  /** See {@link TypedKv#compareAndSet}. */
  public CompletableFuture<TypedPutResult<T>> compareAndSet(
      String key, Revision expected, T value) {
    return decode(
        "compareAndSet",
        kv.compareAndSet(keys.key(key), expected, keys.encode(value)),
        this::putResult);
  }

  private TypedPutResult<T> putResult(ConditionalPutResult result) {
    return new TypedPutResult<>(
        result.succeeded(), result.header().revision(), result.existing().map(keys::entry));
  }

  /** See {@link TypedKv#update}. Both {@code change} and the codec run on the client's executor. */
  public CompletableFuture<T> update(String key, Function<Optional<T>, ? extends T> change) {
    return kv.transact(keys.update(key, change));
  }

  /** See {@link TypedKv#delete}. */
  public CompletableFuture<Boolean> delete(String key) {
    return decode("delete", kv.delete(keys.key(key)), result -> result.deleted() > 0);
  }

  /** See {@link TypedKv#list}. */
  public CompletableFuture<Map<String, T>> list() {
    return addPages(kv.scan(keys.range()), new LinkedHashMap<>());
  }

  private CompletableFuture<Map<String, T>> addPages(
      CompletableFuture<ScanPage> next, Map<String, T> values) {
    return Operations.thenCall(
        "scan",
        next,
        page -> {
          keys.addAll(page.kvs(), values);
          return page.isLast()
              ? CompletableFuture.completedFuture(Collections.unmodifiableMap(values))
              : addPages(page.next(), values);
        });
  }

  /** See {@link TypedKv#page}. */
  public CompletableFuture<TypedPage<T>> page(int limit) {
    return pageAfter("", limit);
  }

  /** See {@link TypedKv#pageAfter}. */
  public CompletableFuture<TypedPage<T>> pageAfter(String key, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit must be at least 1, but was " + limit);
    }
    Bytes after = Objects.requireNonNull(key, "key").isEmpty() ? keys.prefix() : keys.key(key);
    return decode(
        "get",
        kv.get(keys.range(), get -> get.limit(limit).after(after)),
        result -> keys.page(result.kvs(), result.header().revision(), result.more()));
  }

  /** See {@link TypedKv#watch(TypedListener)}. */
  public CompletableFuture<Watch> watch(TypedListener<T> listener) {
    return watch(Revision.NONE, listener);
  }

  /** See {@link TypedKv#watch(Revision, TypedListener)}. */
  public CompletableFuture<Watch> watch(Revision start, TypedListener<T> listener) {
    Objects.requireNonNull(start, "start");
    var decoder = new TypedWatchListener<>(keys, listener);
    return Operations.open(
        "watch",
        kv.watch(keys.range(), options -> options.startRevision(start), decoder),
        decoder::of,
        Watch::close);
  }

  /** See {@link TypedKv#cache()}. */
  public CompletableFuture<TypedCache<T>> cache() {
    return cache(options -> {});
  }

  /** See {@link TypedKv#cache(Consumer)}. */
  public CompletableFuture<TypedCache<T>> cache(Consumer<CacheOptions> options) {
    return cache(options, kv.newContents(keys));
  }

  CompletableFuture<TypedCache<T>> cache(
      Consumer<CacheOptions> options, DecodedContents<T> contents) {
    return Operations.open(
        "cache",
        kv.cache(keys.range(), options, contents),
        cache -> new DecodedCache<>(contents, cache),
        TypedCache::close);
  }

  /**
   * Applies {@code decoder} to the result of a call. The calls that {@link TypedKv} makes complete
   * on I/O threads, where an application's codec must not run. For those calls, this method waits
   * for the result and decodes it on the calling thread.
   */
  private <S, R> CompletableFuture<R> decode(
      String operation, CompletableFuture<S> call, Function<S, R> decoder) {
    return decodesOnCaller
        ? CompletableFuture.completedFuture(decoder.apply(Blocking.await(call)))
        : Operations.map(operation, call, decoder);
  }

  @Override
  public String toString() {
    return "AsyncTypedKv[" + keys + "]";
  }
}
