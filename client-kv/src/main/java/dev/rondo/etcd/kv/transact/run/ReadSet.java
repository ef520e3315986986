package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.Compare.CompareResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Records the keys and ranges that one run of a transaction has read, and builds the comparisons
 * with which the commit checks that they have not changed.
 */
final class ReadSet {
  private final KeyRangeSet ranges = new KeyRangeSet();
  private final NavigableMap<Bytes, KeyValue> stored = new TreeMap<>(); // all keys in ranges

  /**
   * The keys in {@link #stored}, except those that the run put or deleted before it first read
   * them.
   */
  private final NavigableMap<Bytes, KeyValue> seen = new TreeMap<>();

  /**
   * Records that a range has been read.
   *
   * @param keys all keys that etcd has in the range; keys outside the range are ignored
   * @param isSeen false for a key that the run had already put or deleted, so that it never saw the
   *     stored value
   */
  void add(KeyRange range, List<KeyValue> keys, Predicate<KeyValue> isSeen) {
    ranges.add(range);
    for (KeyValue kv : keys) {
      if (range.contains(kv.key())) {
        stored.put(kv.key(), kv);
        if (isSeen.test(kv)) {
          seen.put(kv.key(), kv);
        }
      }
    }
  }

  KeyRangeSet ranges() {
    return ranges;
  }

  /** Returns what etcd had stored for a key that has been read. */
  Optional<KeyValue> stored(Bytes key) {
    return Optional.ofNullable(stored.get(key));
  }

  /** Returns the keys that were read individually, rather than as part of a range. */
  List<Bytes> singleKeys() {
    return ranges.ranges().stream().filter(KeyRange::isSingleKey).map(KeyRange::start).toList();
  }

  /**
   * Returns comparisons that hold only if the ranges still contain exactly the same keys, with the
   * same mod revisions. There is one comparison for each key, and one for each gap between keys,
   * which detects new keys.
   */
  List<Compare> exactCompares(Namespace namespace) {
    List<Compare> compares = unchanged(stored, namespace);
    for (KeyRange range : ranges.ranges()) {
      for (KeyRange gap : KeyRangeSet.without(range, KeyRangeSet.slice(stored, range).values())) {
        compares.add(compare(namespace.addPrefix(gap), CompareResult.EQUAL, Revision.NONE));
      }
    }
    return compares;
  }

  /**
   * Returns a shorter list of comparisons, for when {@link #exactCompares} would exceed the
   * operation limit. There is one comparison for each key that the run has seen, and one for each
   * range, which detects keys that are newer than {@code revision}. These comparisons miss one
   * case: a deleted key that has reappeared because etcd was restored from a backup.
   */
  List<Compare> fewerCompares(Namespace namespace, Revision revision) {
    List<Compare> compares = unchanged(seen, namespace);
    for (KeyRange range : ranges.ranges()) {
      KeyRange keys = namespace.addPrefix(range);
      if (KeyRangeSet.slice(stored, range).isEmpty()) {
        compares.add(compare(keys, CompareResult.EQUAL, Revision.NONE));
      } else if (!range.isSingleKey()) {
        compares.add(compare(keys, CompareResult.LESS, revision.next()));
      }
    }
    return compares;
  }

  private static List<Compare> unchanged(Map<Bytes, KeyValue> keys, Namespace namespace) {
    List<Compare> compares = new ArrayList<>();
    for (KeyValue kv : keys.values()) {
      compares.add(
          compare(
              namespace.addPrefix(KeyRange.key(kv.key())), CompareResult.EQUAL, kv.modRevision()));
    }
    return compares;
  }

  private static Compare compare(KeyRange keys, CompareResult relation, Revision modRevision) {
    return Compare.newBuilder()
        .setKey(Wire.bytes(keys.start()))
        .setRangeEnd(Wire.bytes(keys.end()))
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(relation)
        .setModRevision(modRevision.value())
        .build();
  }
}
