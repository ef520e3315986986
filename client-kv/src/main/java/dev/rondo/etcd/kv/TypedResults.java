package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.kv.typed.TypedPage;
import dev.rondo.etcd.kv.typed.TypedPutResult;
import dev.rondo.etcd.kv.typed.decode.TypedKeys;
import java.util.Objects;
import java.util.function.Consumer;

/** What {@link TypedKv} and {@link AsyncTypedKv} share that needs the types of this package. */
final class TypedResults {
  private TypedResults() {}

  static <T> TypedPutResult<T> put(TypedKeys<T> keys, ConditionalPutResult result) {
    return new TypedPutResult<>(
        result.succeeded(), result.header().revision(), result.existing().map(keys::entry));
  }

  static Consumer<GetOptions> pageOptions(TypedKeys<?> keys, String after, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit must be at least 1, was " + limit);
    }
    Bytes key = Objects.requireNonNull(after, "key").isEmpty() ? keys.prefix() : keys.key(after);
    return get -> get.limit(limit).after(key);
  }

  static <T> TypedPage<T> page(TypedKeys<T> keys, RangeResult result) {
    return keys.page(result.kvs(), result.header().revision(), result.more());
  }
}
