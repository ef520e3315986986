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
 * Converts between a typed view's keys and values (strings without the prefix, and objects) and the
 * underlying client's keys and values (full keys, and bytes).
 *
 * <p>The view adds its prefix itself instead of using a client namespace, so that exceptions show
 * the full key.
 *
 * @param onUndecodable runs for each decoding failure, to count it
 * @param lockKeys warns about keys that may be lock keys
 * @param skipped receives the failure for each undecodable value that a list or page omits; null if
 *     such a value makes the call fail
 */
public record TypedKeys<T>(
    Bytes prefix,
    Codec<T> codec,
    Runnable onUndecodable,
    LockKeyFilter lockKeys,
    @Nullable Consumer<DecodingException> skipped) {
  /** Validates the arguments of a new view, and returns its converter. */
  public static <T> TypedKeys<T> of(
      String prefix, Codec<T> codec, Runnable onUndecodable, LockKeyFilter lockKeys) {
    if (Objects.requireNonNull(prefix, "prefix").isEmpty()) {
      throw new IllegalArgumentException("prefix must not be empty");
    }
    return new TypedKeys<>(
        Bytes.utf8(prefix), Objects.requireNonNull(codec, "codec"), onUndecodable, lockKeys, null);
  }

  public TypedKeys<T> skipping(Consumer<DecodingException> listener) {
    return new TypedKeys<>(
        prefix, codec, onUndecodable, lockKeys, Objects.requireNonNull(listener, "listener"));
  }

  /** Returns the full key for a view key, by adding the prefix. */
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

  /** This check must not allocate, because it runs for every read of a typed cache. */
  private static boolean hasLoneSurrogate(String key) {
    for (int i = 0; i < key.length(); i += Character.charCount(key.codePointAt(i))) {
      if (Character.getType(key.codePointAt(i)) == Character.SURROGATE) {
        return true;
      }
    }
    return false;
  }

  /** Returns the view key for a full key, by removing the prefix. */
  public String name(Bytes key) {
    return key.from(prefix.size()).utf8();
  }

  /**
   * Returns the range that covers all keys of the view. It also covers the key that equals the
   * prefix, which is not part of the view; {@link #isInView} filters that key out.
   */
  public KeyRange range() {
    return KeyRange.prefix(prefix);
  }

  /**
   * Returns whether a key in {@link #range} belongs to the view, which means that it is longer than
   * the prefix.
   */
  public boolean isInView(Bytes key) {
    return key.size() > prefix.size();
  }

  /** Returns whether a key in {@link #range} belongs to the view and is not a lock key. */
  public boolean isRecord(KeyValue kv) {
    return isInView(kv.key()) && !LockKeyFilter.isLockKey(kv);
  }

  public Bytes encode(T value) {
    return codec.encode(Objects.requireNonNull(value, "value"));
  }

  public T decode(KeyValue kv) {
    try {
      T value = DecodingException.decodeEntry(codec, kv);
      lockKeys.checkValue(kv, prefix, false);
      return value;
    } catch (DecodingException e) {
      lockKeys.checkValue(kv, prefix, true);
      onUndecodable.run();
      throw e;
    }
  }

  public TypedEntry<T> entry(KeyValue kv) {
    return new TypedEntry<>(name(kv.key()), decode(kv), kv.modRevision(), kv.lease());
  }

  /**
   * Returns a function for {@code transact} that replaces a key's value with the result of {@code
   * change}, and keeps the key's lease.
   */
  public Function<Transaction, T> update(String key, Function<Optional<T>, ? extends T> change) {
    Bytes whole = key(key);
    Objects.requireNonNull(change, "change");
    return transaction -> {
      Optional<KeyValue> stored = transaction.get(whole);
      T value =
          Objects.requireNonNull(
              change.apply(stored.map(this::decode)),
              "change returned null; the function passed to update must return the new value");
      transaction.put(whole, encode(value), stored.map(KeyValue::lease).orElse(LeaseId.NONE));
      return value;
    };
  }

  /** Decodes the records among {@code kvs}, and adds them to {@code values}. */
  public void addAll(Iterable<KeyValue> kvs, Map<String, T> values) {
    for (KeyValue kv : kvs) {
      try {
        if (isRecord(kv)) {
          values.put(name(kv.key()), decode(kv));
        }
      } catch (DecodingException e) {
        skipOrThrow(kv, e);
      }
    }
  }

  /**
   * Handles an undecodable value in a list. The failure is reported to {@code skipped} if that is
   * set, and is otherwise thrown unless the key looks like another client's lock key.
   */
  void skipOrThrow(KeyValue kv, DecodingException failure) {
    if (skipped != null) {
      skipped.accept(failure);
    } else if (!LockKeyFilter.looksLikeLockKey(kv)) {
      throw failure;
    }
  }

  public TypedPage<T> page(List<KeyValue> kvs, Revision revision, boolean hasMore) {
    Map<String, T> values = new LinkedHashMap<>();
    addAll(kvs, values);
    Optional<String> next = hasMore ? Optional.of(lastName(kvs)) : Optional.empty();
    return new TypedPage<>(values, revision, next);
  }

  /**
   * Returns the cursor for the next page, which is the last key that is valid UTF-8. Any other key
   * would change when converted to a string and back, so the next page would start at the wrong
   * position and paging might never end.
   */
  private String lastName(List<KeyValue> kvs) {
    for (int i = kvs.size() - 1; i > 0; i--) {
      if (KeyText.isText(kvs.get(i).key())) {
        return name(kvs.get(i).key());
      }
    }
    KeyValue first = kvs.get(0);
    return KeyText.isText(first.key()) ? name(first.key()) : entry(first).key(); // entry throws
  }

  @Override
  public String toString() {
    return "prefix=" + KeyText.of(prefix);
  }
}
