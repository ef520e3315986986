package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.coordination.mirror.QueueSource.Contenders;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** The contenders' keys in a queue, as of one read and the watch events since. Not thread-safe. */
final class MirroredKeys {
  /**
   * What is known about a key.
   *
   * @param keysAhead how many keys were here when the watch reported the key's creation. Empty if
   *     the key comes from the read
   */
  private record Entry(Revision created, LeaseId lease, OptionalInt keysAhead) {}

  private final Predicate<KeyValue> isContender;
  private final Map<Bytes, Entry> entries = new LinkedHashMap<>(); // oldest first
  private Revision revision;

  MirroredKeys(Contenders read, Predicate<KeyValue> isContender) {
    this.isContender = isContender;
    this.revision = read.revision();
    read.keys().forEach(kv -> add(kv, OptionalInt.empty()));
  }

  private void add(KeyValue kv, OptionalInt keysAhead) {
    entries.put(kv.key(), new Entry(kv.createRevision(), kv.lease(), keysAhead));
  }

  /**
   * Applies a change. Returns false if the key is not a contender's, or if the change shows that an
   * earlier event was missed. This object must then no longer be used.
   */
  boolean apply(WatchEvent.Change change) {
    revision = change.revision();
    if (!(change instanceof WatchEvent.Put put)) {
      return entries.remove(change.key()) != null;
    }
    KeyValue kv = put.kv();
    Entry known = entries.get(kv.key());
    if (known != null) { // a candidate in an election has changed its value
      return known.created().equals(kv.createRevision()) && known.lease().equals(kv.lease());
    }
    add(kv, OptionalInt.of(entries.size()));
    return kv.createRevision().equals(revision) && isContender.test(kv);
  }

  int size() {
    return entries.size();
  }

  Optional<Bytes> oldest() {
    return entries.isEmpty() ? Optional.empty() : Optional.of(entries.keySet().iterator().next());
  }

  /** Returns the key directly behind {@code key} in the queue. */
  Optional<Bytes> after(Bytes key) {
    Iterator<Bytes> keys = entries.keySet().iterator();
    while (keys.hasNext()) {
      if (keys.next().equals(key) && keys.hasNext()) {
        return Optional.of(keys.next());
      }
    }
    return Optional.empty();
  }

  boolean isOldest(Bytes key) {
    return oldest().filter(key::equals).isPresent();
  }

  /** Returns whether the changes so far include the creation of the waiter's key. */
  boolean hasReached(Waiter waiter) {
    return revision.compareTo(waiter.created()) >= 0;
  }

  /**
   * Returns whether the waiter's key is here as the waiter has put it, and no older key is missing.
   */
  boolean confirms(Waiter waiter) {
    Entry entry = entries.get(waiter.key());
    return entry != null
        && entry.created().equals(waiter.created())
        && entry.lease().equals(waiter.lease())
        && entry.keysAhead().stream().allMatch(count -> count == waiter.keysAhead());
  }
}
