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
import java.util.TreeMap;

/** What one run has read from the store, and so must be unchanged at its commit. */
final class ReadSet {
  private final KeyRangeSet ranges = new KeyRangeSet();
  private final Map<Bytes, Revision> modRevisions = new TreeMap<>(); // of the keys found

  /** Adds a range, and those of the stored keys that are in it. */
  void add(KeyRange range, List<KeyValue> stored) {
    ranges.add(range);
    for (KeyValue kv : stored) {
      if (range.contains(kv.key())) {
        modRevisions.put(kv.key(), kv.modRevision());
      }
    }
  }

  /** Returns the keys that were read one by one. */
  List<Bytes> singleKeys() {
    return ranges.ranges().stream().filter(KeyRange::isSingleKey).map(KeyRange::start).toList();
  }

  /**
   * Returns comparisons that hold while everything is as at {@code revision}. That of a range finds
   * new keys, but no deleted ones. So each key needs its own.
   */
  List<Compare> compares(Namespace namespace, Revision revision) {
    List<Compare> compares = new ArrayList<>();
    modRevisions.forEach(
        (key, read) ->
            compares.add(
                compare(namespace.addPrefix(KeyRange.key(key)), CompareResult.EQUAL, read)));
    for (KeyRange range : ranges.ranges()) {
      if (!range.isSingleKey() || !modRevisions.containsKey(range.start())) {
        compares.add(compare(namespace.addPrefix(range), CompareResult.LESS, revision.next()));
      }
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
