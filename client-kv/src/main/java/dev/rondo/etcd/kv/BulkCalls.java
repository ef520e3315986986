package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.GetOptions.ChosenGet;
import dev.rondo.etcd.kv.PutOptions.ChosenPut;
import dev.rondo.etcd.kv.batch.BulkCall;
import dev.rondo.etcd.kv.batch.BulkJob;
import dev.rondo.etcd.kv.batch.KeyRequest;
import dev.rondo.etcd.kv.bulk.BulkResult;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks the arguments of {@code putAll}, {@code getAll} and {@code deleteAll}, and creates the
 * {@link BulkCall} that carries out the operation.
 */
record BulkCalls(Calls calls, Guards guards, Requests requests, Results results) {
  <V> BulkCall<?, ?, BulkResult> putAll(
      Map<String, ? extends V> entries, Function<V, Bytes> encode, Consumer<PutOptions> options) {
    return putAll(
        Objects.requireNonNull(entries, "entries").entrySet(),
        entry -> Bytes.utf8(entry.getKey()),
        entry -> encode.apply(entry.getValue()),
        options);
  }

  BulkCall<?, ?, BulkResult> putAll(
      Iterable<? extends Map.Entry<Bytes, Bytes>> entries, Consumer<PutOptions> options) {
    Objects.requireNonNull(entries, "entries");
    return putAll(entries, Map.Entry::getKey, Map.Entry::getValue, options);
  }

  private <E extends Map.Entry<?, ?>> BulkCall<?, ?, BulkResult> putAll(
      Iterable<E> entries,
      Function<E, Bytes> key,
      Function<E, Bytes> value,
      Consumer<PutOptions> options) {
    ChosenPut chosen = PutOptions.chosen(options);
    if (chosen.ttlSeconds() != 0) {
      throw new IllegalArgumentException(
          "putAll does not accept ttl, because it does not grant leases. Grant a lease that"
              + " outlasts the call, and pass it with lease(...)");
    }
    if (chosen.request().getPrevKv()) {
      throw new IllegalArgumentException(
          "putAll does not accept prevKv, because it does not return previous values."
              + " Use put or txn instead");
    }
    checkEarly(
        entries,
        entry -> {
          Objects.requireNonNull(entry.getKey(), "a key must not be null");
          Objects.requireNonNull(entry.getValue(), "a value must not be null");
          return key.apply(entry);
        });
    BulkWrites<E> job =
        new BulkWrites<>(
            key,
            (name, entry) ->
                KeyRequest.put(
                    requests.put(name, value.apply(entry), chosen.request()),
                    put -> new BulkResult(1, Wire.revision(put.getHeader().getRevision()))));
    return new BulkCall<>("putAll", calls, guards, entries, job);
  }

  <K> BulkCall<?, ?, BulkResult> deleteAll(Iterable<K> keys, Function<K, Bytes> encode) {
    checkEarly(Objects.requireNonNull(keys, "keys"), encode);
    BulkWrites<K> job =
        new BulkWrites<>(
            encode,
            (name, key) ->
                KeyRequest.delete(
                    requests.delete(KeyRange.key(name), DeleteRangeRequest.getDefaultInstance()),
                    delete ->
                        new BulkResult(
                            delete.getDeleted(), Wire.revision(delete.getHeader().getRevision()))));
    return new BulkCall<>("deleteAll", calls, guards, keys, job);
  }

  <K> BulkCall<?, ?, Map<K, KeyValue>> getAll(Iterable<K> keys, Function<K, Bytes> encode) {
    checkEarly(Objects.requireNonNull(keys, "keys"), encode);
    return new BulkCall<>("getAll", calls, guards, keys, new BulkReads<>(encode));
  }

  /**
   * Validates all keys in advance if the input is a collection, so that nothing is sent if one key
   * is invalid. Other iterables are skipped, because they may not support a second iteration.
   */
  private static <E> void checkEarly(Iterable<E> elements, Function<E, Bytes> key) {
    if (elements instanceof Collection) {
      for (E element : elements) {
        Objects.requireNonNull(element, "a key must not be null");
        Requests.requireNotEmpty(key.apply(element));
      }
    }
  }

  /**
   * The job for {@code putAll} and {@code deleteAll}. Counts the written or deleted keys, and
   * tracks the highest revision.
   */
  private static final class BulkWrites<E> implements BulkJob<E, BulkResult, BulkResult> {
    private final Function<E, Bytes> key;
    private final BiFunction<Bytes, E, KeyRequest<BulkResult>> request;
    private long count;
    private long revision;

    BulkWrites(Function<E, Bytes> key, BiFunction<Bytes, E, KeyRequest<BulkResult>> request) {
      this.key = key;
      this.request = request;
    }

    @Override
    public Bytes key(E element) {
      return key.apply(element);
    }

    @Override
    public KeyRequest<BulkResult> request(Bytes name, E element) {
      return request.apply(name, element);
    }

    @Override
    public void add(BulkResult one) {
      count += one.count();
      revision = Math.max(revision, one.revision().value());
    }

    @Override
    public BulkResult result() {
      return new BulkResult(count, Wire.revision(revision));
    }
  }

  /** The job for {@code getAll}. Collects the keys that exist, with their values. */
  private final class BulkReads<K>
      implements BulkJob<K, Optional<Map.Entry<K, KeyValue>>, Map<K, KeyValue>> {
    private final Function<K, Bytes> encode;
    private final Map<K, KeyValue> found = new LinkedHashMap<>();

    BulkReads(Function<K, Bytes> encode) {
      this.encode = encode;
    }

    @Override
    public Bytes key(K key) {
      return encode.apply(key);
    }

    @Override
    public KeyRequest<Optional<Map.Entry<K, KeyValue>>> request(Bytes name, K key) {
      return KeyRequest.get(
          requests.get(KeyRange.key(name), ChosenGet.DEFAULT),
          response -> results.first(response).map(stored -> Map.entry(key, stored)));
    }

    @Override
    public void add(Optional<Map.Entry<K, KeyValue>> result) {
      result.ifPresent(entry -> found.put(entry.getKey(), entry.getValue()));
    }

    @Override
    public Map<K, KeyValue> result() {
      return Collections.unmodifiableMap(found);
    }

    @Override
    public List<KeyValue> found() {
      return List.copyOf(found.values());
    }
  }
}
