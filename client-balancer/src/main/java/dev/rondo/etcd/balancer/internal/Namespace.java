package dev.rondo.etcd.balancer.internal;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.internal.KeyText;

/**
 * A view of all keys under a prefix. A namespaced client works with <em>names</em>, which are the
 * keys without that prefix. Immutable.
 *
 * <p>The prefix is added to the keys in requests, and removed from the keys in responses. A range
 * never extends beyond the namespace: the prefix is added to both bounds, and an open-ended range
 * stops after the last key under the prefix. The key that equals the prefix does not belong to the
 * namespace, because its name would be empty.
 */
public final class Namespace {
  /** The namespace with an empty prefix, which contains all keys. */
  public static final Namespace ROOT = new Namespace(Bytes.EMPTY);

  private final Bytes prefix;
  private final Bytes end; // etcd's range end for all keys with the prefix

  private Namespace(Bytes prefix) {
    this.prefix = prefix;
    this.end = KeyRange.prefix(prefix).end();
  }

  /**
   * Encodes a prefix that the application has given as text.
   *
   * @throws IllegalArgumentException if the prefix ends with a letter or a digit, because the
   *     namespace would then contain the keys of its neighbours
   */
  public static Bytes checkedPrefix(String prefix) {
    if (!requireNonNull(prefix, "prefix").isEmpty()
        && Character.isLetterOrDigit(prefix.codePointBefore(prefix.length()))) {
      throw new IllegalArgumentException(
          "the prefix of a namespace must not end with a letter or a digit, because a namespace"
              + " such as \"app1\" would also read and delete the keys of \"app10\". End the prefix"
              + " with a separator such as \"/\". To keep using existing keys that have no"
              + " separator, call namespace(Bytes.utf8(prefix))");
    }
    return Bytes.utf8(prefix);
  }

  /**
   * Returns a namespace inside this one, whose prefix is this namespace's prefix followed by {@code
   * further}.
   *
   * @throws IllegalArgumentException if {@code further} is empty
   */
  public Namespace nested(Bytes further) {
    if (further.isEmpty()) {
      throw new IllegalArgumentException("the prefix of a namespace must not be empty");
    }
    return new Namespace(prefix.append(further));
  }

  /** Returns the key for a name in this namespace. */
  public Bytes addPrefix(Bytes name) {
    return isRoot() ? name : prefix.append(name);
  }

  /** Returns the range of keys for a range of names in this namespace. */
  public KeyRange addPrefix(KeyRange names) {
    if (isRoot()) {
      return names;
    }
    Bytes start = prefix.append(names.start());
    if (names.isSingleKey()) {
      return KeyRange.key(start);
    }
    return new KeyRange(start, names.isOpenEnded() ? end : prefix.append(names.end()));
  }

  /** Whether {@code key} belongs to this namespace. */
  public boolean contains(Bytes key) {
    return isRoot() || (key.size() > prefix.size() && key.startsWith(prefix));
  }

  /**
   * Returns the name of {@code key} in this namespace, for a key that has arrived in a response.
   *
   * @param operation the name of the operation, for the exception
   * @throws EtcdException if the key does not belong to this namespace. No request can have asked
   *     for such a key, so the response is malformed.
   */
  public Bytes removePrefix(Bytes key, String operation) {
    if (isRoot()) {
      return key;
    }
    if (!contains(key)) {
      throw MalformedResponse.exception(
          operation, "the response has a key outside of the namespace");
    }
    return key.from(prefix.size());
  }

  /**
   * Returns {@code kv} with the prefix removed from its key. Throws in the same case as {@link
   * #removePrefix(Bytes, String)}.
   */
  public KeyValue removePrefix(KeyValue kv, String operation) {
    return isRoot()
        ? kv
        : new KeyValue(
            removePrefix(kv.key(), operation),
            kv.value(),
            kv.createRevision(),
            kv.modRevision(),
            kv.version(),
            kv.lease());
  }

  private boolean isRoot() {
    return prefix.isEmpty();
  }

  /** Returns the prefix as text. */
  @Override
  public String toString() {
    return KeyText.of(prefix);
  }
}
