package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.coordination.mirror.QueueSource.Contenders;
import dev.rondo.etcd.coordination.shared.KeyIdentity;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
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
  private record Entry(KeyIdentity identity, OptionalInt keysAhead) {}

  private final Predicate<KeyValue> isContender;
  private final Map<Bytes, Entry> entries = new LinkedHashMap<>(); // oldest first
  private final Map<Bytes, Revision> releasedAt = new HashMap<>(); // see released()
  private Revision revision;

  MirroredKeys(Contenders read, Predicate<KeyValue> isContender) {
    this.isContender = isContender;
    this.revision = read.revision();
    read.keys().forEach(kv -> add(kv, OptionalInt.empty()));
  }

  private void add(KeyValue kv, OptionalInt keysAhead) {
    entries.put(kv.key(), new Entry(KeyIdentity.of(kv), keysAhead));
  }

  /**
   * Applies a change. Returns false if the key is not a contender's, or if the change shows that an
   * earlier event was missed. This object must then no longer be used.
   */
  boolean apply(WatchEvent.Change change) {
    revision = change.revision();
    if (!(change instanceof WatchEvent.Put put)) {
      releasedAt.remove(change.key());
      // Go's mutex reuses key names, so the event may belong to a newer key with the same name.
      Entry removed = entries.remove(change.key());
      return removed != null && change.prevKv().filter(removed.identity()::matches).isPresent();
    }
    KeyValue kv = put.kv();
    Entry known = entries.get(kv.key());
    if (known != null) { // a candidate in an election has changed its value
      return known.identity().matches(kv);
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

  /** Records that this client has deleted a key, whose event may not have arrived yet. */
  void released(Bytes key, Revision at) {
    if (entries.containsKey(key)) {
      releasedAt.put(key, at);
    }
  }

  /**
   * Returns the key directly behind {@code holder}, if a handover to that key is safe. Every key
   * that is still listed ahead of the holder must be known to have existed when the successor was
   * created. Otherwise a lost deletion and a lost put could cancel each other out in the count that
   * {@link #confirms} compares.
   */
  Optional<Bytes> successorOf(Bytes holder) {
    List<Bytes> ahead = entries.keySet().stream().takeWhile(key -> !key.equals(holder)).toList();
    return entries.entrySet().stream()
        .skip(ahead.size() + 1L)
        .findFirst()
        .filter(next -> ahead.stream().allMatch(key -> existedAtCreationOf(next.getValue(), key)))
        .map(Map.Entry::getKey);
  }

  private boolean existedAtCreationOf(Entry later, Bytes key) {
    return releasedAt.getOrDefault(key, Revision.NONE).compareTo(later.identity().created()) > 0;
  }

  /** Returns whether the changes so far include the creation of the waiter's key. */
  boolean hasReached(Waiter waiter) {
    return revision.compareTo(waiter.identity().created()) >= 0;
  }

  /**
   * Returns whether the waiter's key is here as the waiter has put it, and no older key is missing.
   */
  boolean confirms(Waiter waiter) {
    Entry entry = entries.get(waiter.key());
    return entry != null
        && entry.identity().equals(waiter.identity())
        && entry.keysAhead().stream().allMatch(count -> count == waiter.keysAhead());
  }
}
