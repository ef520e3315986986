package dev.rondo.etcd.kv.range;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Set operations on key ranges, such as testing for overlap and subtracting one range from another.
 */
public final class KeyRanges {
  private KeyRanges() {}

  /**
   * Returns the range for a request's key and range end. Returns empty if the range cannot contain
   * any key, or if etcd would reject it.
   */
  public static Optional<KeyRange> of(ByteString key, ByteString end) {
    try {
      return Optional.of(new KeyRange(Wire.bytes(key), Wire.bytes(end)));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the smallest possible key that is greater than {@code key}. */
  public static Bytes successor(Bytes key) {
    return key.append(Bytes.of((byte) 0));
  }

  /** Returns whether a key can be in both ranges. */
  public static boolean overlap(KeyRange one, KeyRange other) {
    return one.contains(other.start()) || other.contains(one.start());
  }

  /** Returns the keys that are in both ranges, which must {@linkplain #overlap overlap}. */
  static KeyRange common(KeyRange one, KeyRange other) {
    KeyRange both = one;
    for (KeyRange outside : minus(one, other)) {
      both = minus(both, outside).get(0);
    }
    return both;
  }

  /** Returns the part of {@code range} before {@code key}, if there is one. */
  public static Optional<KeyRange> before(KeyRange range, Bytes key) {
    return minus(range, KeyRange.from(key)).stream().findAny();
  }

  /** Returns the part of {@code range} after {@code key}, if there is one. */
  public static Optional<KeyRange> after(KeyRange range, Bytes key) {
    if (key.compareTo(range.start()) < 0) {
      return Optional.of(range);
    }
    Bytes next = successor(key);
    return range.contains(next) ? Optional.of(new KeyRange(next, range.end())) : Optional.empty();
  }

  /**
   * Subtracts {@code hole} from {@code range}, and returns the remaining zero, one or two ranges in
   * key order.
   */
  public static List<KeyRange> minus(KeyRange range, KeyRange hole) {
    if (!overlap(range, hole)) {
      return List.of(range);
    }
    List<KeyRange> parts = new ArrayList<>();
    if (!hole.contains(range.start())) {
      parts.add(KeyRange.interval(range.start(), hole.start()));
    }
    Bytes after = hole.isSingleKey() ? successor(hole.start()) : hole.end();
    if (!hole.isOpenEnded() && range.contains(after)) {
      parts.add(new KeyRange(after, range.end()));
    }
    return parts;
  }
}
