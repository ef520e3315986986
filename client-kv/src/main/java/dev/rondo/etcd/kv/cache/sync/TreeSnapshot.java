package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The implementation of {@link CacheSnapshot}. The keys are in a persistent tree, which shares its
 * unchanged nodes with earlier and later snapshots.
 */
final class TreeSnapshot implements CacheSnapshot {
  private final TreePMap<Bytes, KeyValue> keys;
  private final long bytes;
  private final Revision revision;
  private final long number; // orders snapshots; revisions can go back after a restore

  /**
   * Creates a snapshot from a freshly loaded range, with the {@link #number} 0.
   *
   * @param bytes the total {@linkplain RangeReader#size size} of all keys and values
   */
  TreeSnapshot(TreePMap<Bytes, KeyValue> keys, long bytes, Revision revision) {
    this(keys, bytes, revision, 0);
  }

  private TreeSnapshot(TreePMap<Bytes, KeyValue> keys, long bytes, Revision revision, long number) {
    this.keys = keys;
    this.bytes = bytes;
    this.revision = revision;
    this.number = number;
  }

  /** Returns a snapshot with the same keys at a later revision. */
  TreeSnapshot at(Revision later) {
    return new TreeSnapshot(keys, bytes, later, number);
  }

  /** Returns a copy of this snapshot that is numbered as the successor of {@code before}. */
  TreeSnapshot after(TreeSnapshot before) {
    return new TreeSnapshot(keys, bytes, revision, before.number + 1);
  }

  /**
   * Returns the snapshot that results from applying {@code events}. Events that this snapshot
   * already includes are ignored.
   *
   * @param changes an output list, to which the changes made by the applied events are added
   */
  TreeSnapshot with(List<WatchEvent> events, List<CacheChange> changes) {
    TreePMap<Bytes, KeyValue> after = keys;
    long size = bytes;
    Revision last = revision;
    for (WatchEvent event : events) {
      if (!(event instanceof WatchEvent.Change change)
          || change.revision().compareTo(revision) <= 0) {
        continue;
      }
      last = change.revision();
      Optional<KeyValue> prevKv = Optional.ofNullable(after.get(change.key()));
      size -= prevKv.map(RangeReader::size).orElse(0L);
      after = after.minus(change.key()); // plus() alone would retain the old key object
      if (change instanceof WatchEvent.Put put) {
        after = after.plus(put.key(), put.kv());
        size += RangeReader.size(put.kv());
        changes.add(new CacheChange.Put(put.kv(), prevKv));
      } else if (prevKv.isPresent()) {
        changes.add(new CacheChange.Delete(prevKv.get(), last));
      }
    }
    return new TreeSnapshot(after, size, last, number + 1);
  }

  /**
   * Returns the sequence number of this snapshot. It increases with each reload and each applied
   * list of events, but not when only the revision advances.
   */
  long number() {
    return number;
  }

  TreePMap<Bytes, KeyValue> keys() {
    return keys;
  }

  /** Returns the size of all keys and values, in bytes. */
  long bytes() {
    return bytes;
  }

  /** Returns the net changes that lead from {@code before} to this snapshot, in key order. */
  List<CacheChange> since(TreeSnapshot before) {
    List<CacheChange> changes = new ArrayList<>();
    Iterator<KeyValue> rest = before.keys.values().iterator();
    KeyValue old = next(rest);
    for (KeyValue kv : keys.values()) {
      while (old != null && old.key().compareTo(kv.key()) < 0) {
        changes.add(new CacheChange.Delete(old, revision));
        old = next(rest);
      }
      if (old == null || !old.key().equals(kv.key())) {
        changes.add(new CacheChange.Put(kv, Optional.empty()));
      } else {
        if (!old.equals(kv)) {
          changes.add(new CacheChange.Put(kv, Optional.of(old)));
        }
        old = next(rest);
      }
    }
    for (; old != null; old = next(rest)) {
      changes.add(new CacheChange.Delete(old, revision));
    }
    return changes;
  }

  private static @Nullable KeyValue next(Iterator<KeyValue> kvs) {
    return kvs.hasNext() ? kvs.next() : null;
  }

  @Override
  public Revision revision() {
    return revision;
  }

  @Override
  public NavigableMap<Bytes, KeyValue> map() {
    return new SnapshotMap(keys);
  }

  @Override
  public Optional<KeyValue> get(Bytes key) {
    return Optional.ofNullable(keys.get(Objects.requireNonNull(key, "key")));
  }

  /** Returns the revision and the number of keys. */
  @Override
  public String toString() {
    return "CacheSnapshot[revision=" + revision + ", keys=" + keys.size() + "]";
  }
}
