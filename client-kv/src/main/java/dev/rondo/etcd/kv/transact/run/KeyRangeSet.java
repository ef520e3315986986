package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.range.KeyRanges;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Ranges of keys, of which none lies within another. */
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

  List<KeyRange> ranges() {
    return List.copyOf(byStart.values());
  }

  static boolean isWithin(KeyRange inner, KeyRange outer) {
    return KeyRanges.minus(inner, outer).isEmpty();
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

  /** Returns the part of a range about which a read with a limit says everything. */
  static KeyRange partRead(KeyRange range, List<KeyValue> found, long limit) {
    if (range.isSingleKey() || found.size() < limit) {
      return range;
    }
    Bytes last = found.get(found.size() - 1).key();
    return KeyRange.interval(range.start(), last.append(Bytes.of((byte) 0)));
  }
}
