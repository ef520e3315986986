package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.range.KeyRanges;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of key ranges. Ranges may overlap, but a range that lies entirely within another is
 * dropped.
 */
final class KeyRangeSet {
  private final NavigableMap<Bytes, KeyRange> byStart = new TreeMap<>();

  void add(KeyRange range) {
    if (covers(range)) {
      return;
    }
    Iterator<KeyRange> later = byStart.tailMap(range.start()).values().iterator();
    while (later.hasNext() && isWithin(later.next(), range)) {
      later.remove();
    }
    byStart.put(range.start(), range);
  }

  /** Returns whether {@code range} lies within one of the ranges. */
  boolean covers(KeyRange range) {
    Map.Entry<Bytes, KeyRange> nearest = byStart.floorEntry(range.start());
    return nearest != null && isWithin(range, nearest.getValue());
  }

  /** Returns whether any range in this set overlaps a range in {@code other}. */
  boolean overlaps(KeyRangeSet other) {
    for (KeyRange range : byStart.values()) {
      if (overlaps(range, other.byStart.floorEntry(range.start()))
          || overlaps(range, other.byStart.higherEntry(range.start()))) {
        return true;
      }
    }
    return false;
  }

  private static boolean overlaps(KeyRange range, Map.@Nullable Entry<Bytes, KeyRange> neighbour) {
    return neighbour != null && KeyRanges.overlap(range, neighbour.getValue());
  }

  /** Returns a copy in which all ranges include the namespace prefix. */
  KeyRangeSet withPrefix(Namespace namespace) {
    KeyRangeSet whole = new KeyRangeSet();
    byStart.values().forEach(range -> whole.add(namespace.addPrefix(range)));
    return whole;
  }

  List<KeyRange> ranges() {
    return List.copyOf(byStart.values());
  }

  static boolean isWithin(KeyRange inner, KeyRange outer) {
    return KeyRanges.minus(inner, outer).isEmpty();
  }

  /**
   * Splits a range around {@code keys}, and returns the parts that remain. The keys must be in the
   * range, and sorted.
   */
  static List<KeyRange> without(KeyRange range, Collection<KeyValue> keys) {
    List<KeyRange> parts = new ArrayList<>(List.of(range));
    for (KeyValue kv : keys) { // sorted, so each key lies in the last part
      KeyRange last = parts.remove(parts.size() - 1);
      parts.addAll(KeyRanges.minus(last, KeyRange.key(kv.key())));
    }
    return parts;
  }

  /** Returns a view of the keys in a range. */
  static NavigableMap<Bytes, KeyValue> slice(NavigableMap<Bytes, KeyValue> keys, KeyRange range) {
    if (range.isSingleKey()) {
      return keys.subMap(range.start(), true, range.start(), true);
    }
    return range.isOpenEnded()
        ? keys.tailMap(range.start(), true)
        : keys.subMap(range.start(), true, range.end(), false);
  }

  /**
   * Returns the part of a range that a read with a limit has covered completely. If the read
   * reached its limit, that part ends with the last key found. Otherwise it is the whole range.
   */
  static KeyRange partRead(KeyRange range, List<KeyValue> found, long limit) {
    if (range.isSingleKey() || found.size() < limit) {
      return range;
    }
    Bytes last = found.get(found.size() - 1).key();
    return KeyRange.interval(range.start(), KeyRanges.successor(last));
  }
}
