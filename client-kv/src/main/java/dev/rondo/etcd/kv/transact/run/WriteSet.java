package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RequestOp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Buffers the puts and deletes of one transaction run until the commit. */
final class WriteSet {
  private final KeyRangeSet deletes = new KeyRangeSet();

  /** The buffered puts, except those whose keys the run has deleted afterwards. */
  private final NavigableMap<Bytes, KeyValue> puts = new TreeMap<>();

  void put(Bytes key, Bytes value, LeaseId lease) {
    puts.put(key, new KeyValue(key, value, Revision.NONE, Revision.NONE, 0, lease));
  }

  void delete(KeyRange range) {
    putsIn(range).clear();
    deletes.add(range);
  }

  boolean isEmpty() {
    return puts.isEmpty() && deletes.ranges().isEmpty();
  }

  /**
   * Returns whether this run's writes replace the whole of {@code range}, so that reading the range
   * does not depend on what etcd stores there.
   */
  boolean replaces(KeyRange range) {
    return deletes.covers(range) || (range.isSingleKey() && puts.containsKey(range.start()));
  }

  Collection<KeyValue> putsIn(KeyRange range) {
    return KeyRangeSet.slice(puts, range).values();
  }

  /** Returns the state of a key after these writes have been committed at {@code revision}. */
  Optional<KeyValue> applyTo(Bytes key, Optional<KeyValue> before, Revision revision) {
    KeyValue put = puts.get(key);
    if (put == null) {
      return deletes.covers(KeyRange.key(key)) ? Optional.empty() : before;
    }
    Revision created = before.map(KeyValue::createRevision).orElse(revision);
    long version = before.map(KeyValue::version).orElse(0L) + 1;
    return Optional.of(new KeyValue(key, put.value(), created, revision, version, put.lease()));
  }

  List<RequestOp> operations(TransactScope scope) {
    List<RequestOp> operations = new ArrayList<>();
    for (KeyRange deleted : deletes.ranges()) {
      // etcd does not allow a transaction to delete and put the same key, so split the deleted
      // range around the puts.
      for (KeyRange part : KeyRangeSet.without(deleted, putsIn(deleted))) {
        operations.add(
            RequestOp.newBuilder()
                .setRequestDeleteRange(scope.deleteRequest().apply(part))
                .build());
      }
    }
    for (KeyValue kv : puts.values()) {
      PutRequest.Builder put =
          PutRequest.newBuilder()
              .setKey(Wire.bytes(scope.namespace().addPrefix(kv.key())))
              .setValue(Wire.bytes(kv.value()))
              .setLease(kv.lease().value());
      operations.add(RequestOp.newBuilder().setRequestPut(put).build());
    }
    return operations;
  }

  /** Returns all keys and ranges that are written. */
  KeyRangeSet ranges() {
    KeyRangeSet all = new KeyRangeSet();
    deletes.ranges().forEach(all::add);
    puts.keySet().forEach(key -> all.add(KeyRange.key(key)));
    return all;
  }
}
