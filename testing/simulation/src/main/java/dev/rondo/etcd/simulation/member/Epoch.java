package dev.rondo.etcd.simulation.member;

import dev.rondo.etcd.api.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The history of one store, from its first revision until a restore replaces it. */
public final class Epoch {
  private static final long FIRST_REVISION = 2;

  /**
   * What one revision has done to a key.
   *
   * @param kv empty if the key was deleted
   */
  public record KeyChange(String key, Optional<KeyValue> kv) {
    @Override
    public String toString() {
      return key + kv.map(put -> "=%.100s".formatted(put.value().utf8())).orElse(" deleted");
    }
  }

  /**
   * One revision.
   *
   * @param time when it was committed, in nanoseconds since the start
   */
  public record Entry(long revision, long time, List<KeyChange> changes) {}

  private final List<Entry> entries = new ArrayList<>();
  private final NavigableMap<String, NavigableMap<Long, Optional<KeyValue>>> versions =
      new TreeMap<>();
  private long end = Long.MAX_VALUE;

  Epoch() {}

  /** Returns the last revision. */
  public long revision() {
    return FIRST_REVISION - 1 + entries.size();
  }

  /** Returns the last revision that was committed before a time. */
  public long revisionBefore(long nanos) {
    int count = entries.size();
    while (count > 0 && entries.get(count - 1).time() >= nanos) {
      count--;
    }
    return FIRST_REVISION - 1 + count;
  }

  /** Returns the revisions that exist after one revision, up to another. */
  public List<Entry> between(long after, long last) {
    return List.copyOf(entries.subList(countUpTo(Math.min(after, last)), countUpTo(last)));
  }

  private int countUpTo(long revision) {
    return (int)
        (Math.max(FIRST_REVISION - 1, Math.min(revision, revision())) - (FIRST_REVISION - 1));
  }

  /** Returns whether a revision of any epoch is part of this one. */
  public boolean has(Entry entry) {
    return entry.revision() <= revision()
        && entries.get((int) (entry.revision() - FIRST_REVISION)).equals(entry);
  }

  /** Returns a key as it was at a revision. */
  public Optional<KeyValue> get(String key, long revision) {
    var version = versions.getOrDefault(key, Collections.emptyNavigableMap()).floorEntry(revision);
    return version == null ? Optional.empty() : version.getValue();
  }

  /** Returns a key as it is at the last revision. */
  public Optional<KeyValue> get(String key) {
    return get(key, revision());
  }

  /** Returns the keys with a prefix as they were at a revision, in their order. */
  public List<KeyValue> range(String prefix, long revision) {
    List<KeyValue> found = new ArrayList<>();
    for (String key : versions.subMap(prefix, prefix + Character.MAX_VALUE).keySet()) {
      get(key, revision).ifPresent(found::add);
    }
    return found;
  }

  /** Returns the keys with a prefix as they are at the last revision, in their order. */
  public List<KeyValue> range(String prefix) {
    return range(prefix, revision());
  }

  long end() {
    return end;
  }

  void add(Entry entry) {
    entries.add(entry);
    for (KeyChange change : entry.changes()) {
      versions
          .computeIfAbsent(change.key(), key -> new TreeMap<>())
          .put(entry.revision(), change.kv());
    }
  }

  /** Ends this epoch, and returns the one that goes on from an earlier revision. */
  Epoch restore(long revision, long now) {
    end = now;
    Epoch next = new Epoch();
    entries.stream().filter(entry -> entry.revision() <= revision).forEach(next::add);
    return next;
  }
}
