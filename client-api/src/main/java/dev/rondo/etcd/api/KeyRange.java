package dev.rondo.etcd.api;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.KeyText;
import java.util.Arrays;

/**
 * The keys that a request applies to: a single key, all keys under a prefix, an interval of keys,
 * or all keys from a given key onwards. Immutable and thread-safe.
 *
 * <pre>{@code
 * KeyRange oneOrder = KeyRange.key("orders/17");
 * KeyRange allOrders = KeyRange.prefix("orders/");
 * KeyRange aToL = KeyRange.interval("users/a", "users/m"); // the end is exclusive
 * RangeResult found = kv.get(allOrders);
 * }</pre>
 *
 * <p>Prefer the factory methods to the constructor. The record's components use the same encoding
 * as etcd's {@code RangeRequest}:
 *
 * <ul>
 *   <li>An empty {@code end} selects the single key {@code start}.
 *   <li>An {@code end} that consists of one zero byte selects {@code start} and all keys after it.
 *   <li>Any other {@code end} is the exclusive upper bound of the range.
 * </ul>
 *
 * @param start the first key of the range; never empty
 * @param end the end of the range, in etcd's encoding
 */
public record KeyRange(Bytes start, Bytes end) {
  private static final Bytes ZERO = Bytes.of((byte) 0);
  private static final KeyRange ALL = new KeyRange(ZERO, ZERO);

  /**
   * Creates a range from etcd's encoding.
   *
   * @throws IllegalArgumentException if {@code start} is empty, or if {@code end} is an upper bound
   *     that does not come after {@code start}
   */
  public KeyRange {
    requireNonNull(start, "start");
    requireNonNull(end, "end");
    if (start.isEmpty()) {
      throw new IllegalArgumentException(
          "a key must not be empty; to select all keys, use KeyRange.all()");
    }
    if (!end.isEmpty() && !end.equals(ZERO)) {
      requireAfter(start, end);
    }
  }

  private static void requireAfter(Bytes start, Bytes end) {
    if (end.compareTo(start) <= 0) {
      throw new IllegalArgumentException("the end of a range must come after its start");
    }
  }

  /** Returns a range that contains only {@code key}, which must not be empty. */
  public static KeyRange key(Bytes key) {
    requireNonNull(key, "key");
    return new KeyRange(key, Bytes.EMPTY);
  }

  /**
   * Returns a range that contains only {@code key}. The key is encoded in UTF-8, and must not be
   * empty.
   */
  public static KeyRange key(String key) {
    return key(Bytes.utf8(requireNonNull(key, "key")));
  }

  /**
   * Returns the range of all keys that begin with {@code prefix}. An empty prefix selects all keys.
   */
  public static KeyRange prefix(Bytes prefix) {
    requireNonNull(prefix, "prefix");
    return prefix.isEmpty() ? ALL : new KeyRange(prefix, endOfPrefix(prefix));
  }

  /**
   * Returns the range of all keys that begin with {@code prefix}, which is encoded in UTF-8. An
   * empty prefix selects all keys.
   */
  public static KeyRange prefix(String prefix) {
    return prefix(Bytes.utf8(requireNonNull(prefix, "prefix")));
  }

  /**
   * Returns the range of keys from {@code start}, inclusive, to {@code end}, exclusive.
   *
   * @throws IllegalArgumentException if a bound is empty, or {@code end} does not come after {@code
   *     start}
   */
  public static KeyRange interval(Bytes start, Bytes end) {
    requireNonNull(start, "start");
    requireNonNull(end, "end");
    if (end.isEmpty()) {
      throw new IllegalArgumentException("the end of an interval must not be empty");
    }
    requireAfter(start, end); // the constructor would accept one zero byte as "no upper bound"
    return new KeyRange(start, end);
  }

  /**
   * Returns the range of keys from {@code start}, inclusive, to {@code end}, exclusive. Both bounds
   * are encoded in UTF-8.
   *
   * @throws IllegalArgumentException if a bound is empty, or {@code end} does not come after {@code
   *     start}
   */
  public static KeyRange interval(String start, String end) {
    return interval(
        Bytes.utf8(requireNonNull(start, "start")), Bytes.utf8(requireNonNull(end, "end")));
  }

  /** Returns the range of {@code start} and all keys after it. */
  public static KeyRange from(Bytes start) {
    return new KeyRange(start, ZERO);
  }

  /** Returns the range of {@code start}, encoded in UTF-8, and all keys after it. */
  public static KeyRange from(String start) {
    return from(Bytes.utf8(requireNonNull(start, "start")));
  }

  /** Returns the range of all keys. */
  public static KeyRange all() {
    return ALL;
  }

  /**
   * Returns whether this range selects a single key, as a range from {@link #key(Bytes)} does. The
   * result does not depend on which keys exist in etcd.
   */
  public boolean isSingleKey() {
    return end.isEmpty();
  }

  /** Returns whether the range has no upper bound. */
  public boolean isOpenEnded() {
    return end.equals(ZERO);
  }

  /** Returns whether {@code key} is in this range. */
  public boolean contains(Bytes key) {
    requireNonNull(key, "key");
    if (isSingleKey()) {
      return key.equals(start);
    }
    return key.compareTo(start) >= 0 && (isOpenEnded() || key.compareTo(end) < 0);
  }

  /** Returns the kind of range and its keys as text, such as {@code KeyRange[prefix="orders/"]}. */
  @Override
  public String toString() {
    return "KeyRange[" + describe() + "]";
  }

  private String describe() {
    String first = KeyText.of(start);
    if (isSingleKey()) {
      return "key=" + first;
    }
    if (isOpenEnded()) {
      return equals(ALL) ? "all" : "from=" + first;
    }
    return end.equals(endOfPrefix(start))
        ? "prefix=" + first
        : "start=" + first + ", end=" + KeyText.of(end);
  }

  /**
   * Returns the exclusive upper bound for all keys that begin with {@code prefix}. To get the
   * bound, this method increments the last byte that is not 0xff, and drops the bytes after it. If
   * all bytes are 0xff, the range has no upper bound.
   */
  private static Bytes endOfPrefix(Bytes prefix) {
    byte[] bytes = prefix.toByteArray();
    for (int i = bytes.length - 1; i >= 0; i--) {
      if (bytes[i] != (byte) 0xff) {
        bytes[i]++;
        return Bytes.of(Arrays.copyOf(bytes, i + 1));
      }
    }
    return ZERO;
  }
}
