package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.kv.typed.TypedEntry;
import dev.rondo.etcd.kv.typed.TypedPage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the keys and values of a typed view and those of its client.
 *
 * <p>The view is no namespace of the client, so that exceptions name the whole key.
 *
 * @param skipped receives what lists leave out; null if they fail instead
 */
public record TypedKeys<T>(
    Bytes prefix,
    Codec<T> codec,
    Runnable onUndecodable,
    @Nullable Consumer<DecodingException> skipped) {
  /** Checks the arguments of a new view. */
  public static <T> TypedKeys<T> of(String prefix, Codec<T> codec, Runnable onUndecodable) {
    if (Objects.requireNonNull(prefix, "prefix").isEmpty()) {
      throw new IllegalArgumentException("prefix must not be empty");
    }
    return new TypedKeys<>(
        Bytes.utf8(prefix), Objects.requireNonNull(codec, "codec"), onUndecodable, null);
  }

  public TypedKeys<T> skipping(Consumer<DecodingException> listener) {
    return new TypedKeys<>(
        prefix, codec, onUndecodable, Objects.requireNonNull(listener, "listener"));
  }

  /** Returns the client's key for one of the view. */
  public Bytes key(String key) {
    if (Objects.requireNonNull(key, "key").isEmpty()) {
      throw new IllegalArgumentException("key must not be empty");
    }
    if (hasLoneSurrogate(key)) {
      throw new IllegalArgumentException(
          "key contains an unpaired surrogate, so it cannot be encoded in UTF-8");
    }
    return prefix.append(Bytes.utf8(key));
  }

  /** Allocates nothing, because each read of a typed cache comes here. */
  private static boolean hasLoneSurrogate(String key) {
    for (int i = 0; i < key.length(); i += Character.charCount(key.codePointAt(i))) {
      if (Character.getType(key.codePointAt(i)) == Character.SURROGATE) {
        return true;
      }
    }
    return false;
  }

  /** Returns the view's key for one of the client. */
  public String name(Bytes key) {
    return key.from(prefix.size()).utf8();
  }

  /** Returns all keys of the view, and the prefix itself, which {@link #isNamed} is false for. */
  public KeyRange range() {
    return KeyRange.prefix(prefix);
  }

  /** Returns whether a key of the range belongs to the view. */
  public boolean isNamed(Bytes key) {
    return key.size() > prefix.size();
  }

  public Bytes encode(T value) {
    return codec.encode(Objects.requireNonNull(value, "value"));
  }

  public T decode(KeyValue kv) {
    try {
      return DecodingException.decodeEntry(codec, kv);
    } catch (DecodingException e) {
      onUndecodable.run();
      throw e;
    }
  }

  public TypedEntry<T> entry(KeyValue kv) {
    return new TypedEntry<>(name(kv.key()), decode(kv), kv.modRevision(), kv.lease());
  }

  /** Returns the code of a transaction that replaces a value, and keeps its lease. */
  public Function<Transaction, T> update(String key, Function<Optional<T>, ? extends T> change) {
    Bytes whole = key(key);
    Objects.requireNonNull(change, "change");
    return transaction -> {
      Optional<KeyValue> stored = transaction.get(whole);
      T value =
          Objects.requireNonNull(change.apply(stored.map(this::decode)), "change returned null");
      transaction.put(whole, encode(value), stored.map(KeyValue::lease).orElse(LeaseId.NONE));
      return value;
    };
  }

  /** Adds the decoded values to a map. */
  public void addAll(Iterable<KeyValue> kvs, Map<String, T> values) {
    for (KeyValue kv : kvs) {
      try {
        if (isNamed(kv.key())) {
          values.put(name(kv.key()), decode(kv));
        }
      } catch (DecodingException e) {
        if (skipped == null) {
          throw e;
        }
        skipped.accept(e);
      }
    }
  }

  public TypedPage<T> page(List<KeyValue> kvs, Revision revision, boolean hasMore) {
    Map<String, T> values = new LinkedHashMap<>();
    addAll(kvs, values);
    Optional<String> next = hasMore ? Optional.of(lastName(kvs)) : Optional.empty();
    return new TypedPage<>(values, revision, next);
  }

  /** A key that is no text would not lead back to its place, and paging might never end. */
  private String lastName(List<KeyValue> kvs) {
    for (int i = kvs.size() - 1; i > 0; i--) {
      if (KeyText.isText(kvs.get(i).key())) {
        return name(kvs.get(i).key());
      }
    }
    KeyValue first = kvs.get(0);
    return KeyText.isText(first.key()) ? name(first.key()) : entry(first).key(); // which throws
  }

  @Override
  public String toString() {
    return "prefix=" + KeyText.of(prefix);
  }
}
