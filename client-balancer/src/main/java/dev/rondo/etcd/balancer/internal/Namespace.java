package dev.rondo.etcd.balancer.internal;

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

  /**
   * Returns whether a range of names may accidentally include keys of another namespace whose
   * prefix starts with this namespace's prefix. For example, the range of all names in {@code
   * tenant-7} includes the keys of {@code tenant-70}. This cannot happen if the prefix ends with a
   * separator, or if all names in the range start with a separator. A separator is any character
   * other than a letter or digit.
   */
  public boolean mayIncludeNeighbours(KeyRange names) {
    return !isRoot()
        && !names.isSingleKey()
        && !endsWithSeparator(prefix)
        && !allStartWithSeparator(names);
  }

  private static boolean endsWithSeparator(Bytes prefix) {
    String text = prefix.utf8();
    return isSeparator(text.codePointBefore(text.length()));
  }

  private static boolean allStartWithSeparator(KeyRange names) {
    KeyRange sameStart = KeyRange.prefix(Bytes.of(names.start().at(0)));
    return isSeparator(names.start().utf8().codePointAt(0))
        && !names.isOpenEnded()
        && (sameStart.contains(names.end()) || sameStart.end().equals(names.end()));
  }

  private static boolean isSeparator(int character) {
    return !Character.isLetterOrDigit(character);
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
