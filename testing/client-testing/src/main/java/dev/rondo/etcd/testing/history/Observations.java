package dev.rondo.etcd.testing.history;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What all responses of the history show about each key. This excludes most assumptions about
 * writes of unknown outcome early.
 */
final class Observations {
  /** A state of a key that was current at least until a revision. */
  private record Observation(KeyState entry, long until) {
    Observation orUntil(long revision) {
      return new Observation(entry, Math.max(until, revision));
    }
  }

  /** The time of a key from its creation to its next deletion. */
  private record KeyLifetime(String key, long created) {}

  private final Map<KeyLifetime, Long> lives = new HashMap<>(); // last revision that shows it
  private final Map<String, NavigableMap<Long, Observation>> seen =
      new HashMap<>(); // by key and modRevision
  private final Map<String, long[]> puts = new HashMap<>(); // revisions of known puts, in order
  private final Map<Long, Set<String>> creations = new HashMap<>();
  private final NavigableSet<String> keys = new TreeSet<>(); // all keys that may ever have existed

  Observations(Baseline baseline, List<CompletedOperation> replies, Provenance provenance) {
    var known = new HashMap<String, Set<Long>>();
    keys.addAll(provenance.keys());
    for (var keyState : baseline.entries()) {
      keys.add(keyState.key());
      see(keyState, baseline.revision());
    }
    for (var operation : replies) {
      operation.result().entries().forEach(entry -> see(entry, operation.sawUntil(entry)));
      if (operation.writes()) {
        operation.keysPut().forEach(key -> revisions(known, key).add(operation.revision()));
      }
    }
    seen.forEach(
        (key, entries) ->
            entries.keySet().stream()
                .filter(revision -> provenance.discoveredAt(revision).isPresent())
                .forEach(revision -> revisions(known, key).add(revision)));
    known.forEach(
        (key, revisions) -> puts.put(key, revisions.stream().mapToLong(Long::longValue).toArray()));
  }

  private static Set<Long> revisions(Map<String, Set<Long>> known, String key) {
    return known.computeIfAbsent(key, any -> new TreeSet<>());
  }

  private void see(KeyState keyState, long until) {
    lives.merge(new KeyLifetime(keyState.key(), keyState.createRevision()), until, Math::max);
    seen.computeIfAbsent(keyState.key(), any -> new TreeMap<>())
        .merge(
            keyState.modRevision(),
            new Observation(keyState, until),
            (before, now) -> before.orUntil(until));
    creations
        .computeIfAbsent(keyState.createRevision(), any -> new HashSet<>())
        .add(keyState.key());
  }

  /**
   * Returns whether a write that no response shows may have had this effect at {@code revision}.
   */
  boolean allow(StoreModel.Effect effect, long revision) {
    for (var change : effect.changes().entrySet()) {
      var key = change.getKey();
      if (change.getValue().isPresent() ? !allowPut(key, revision) : !allowDelete(key, revision)) {
        return false;
      }
    }
    return effect.changes().keySet().containsAll(createdAt(revision));
  }

  /** Returns the keys that must have been created at {@code revision}. */
  Set<String> createdAt(long revision) {
    return creations.getOrDefault(revision, Set.of());
  }

  /** Returns the keys in a range that may ever have existed. */
  Set<String> keys(KeySpan range) {
    return keys.subSet(range.from(), range.to());
  }

  /** Returns whether {@code revision} may be a put that no response shows. */
  boolean allowPut(String key, long revision) {
    var entries = seen.getOrDefault(key, Collections.emptyNavigableMap());
    var before = entries.lowerEntry(revision);
    if (before != null && before.getValue().until() >= revision) {
      return false;
    }
    var after = entries.ceilingEntry(revision);
    if (after == null || after.getValue().entry().createRevision() > revision) {
      return true;
    }
    return unexplainedPuts(before == null ? null : before.getValue(), after.getValue()) > 0;
  }

  /**
   * Returns the number of puts of unknown outcome between two observations. Versions count puts.
   */
  private long unexplainedPuts(@Nullable Observation before, Observation after) {
    var now = after.entry();
    if (before == null || !before.entry().sharesLifeWith(now)) {
      return now.version() - knownPuts(now.key(), now.createRevision() - 1, now.modRevision());
    }
    var then = before.entry();
    return now.version()
        - then.version()
        - knownPuts(now.key(), then.modRevision(), now.modRevision());
  }

  private int knownPuts(String key, long after, long until) {
    var revisions = puts.getOrDefault(key, new long[0]);
    return countUntil(revisions, until) - countUntil(revisions, after);
  }

  private static int countUntil(long[] revisions, long until) {
    int found = Arrays.binarySearch(revisions, until);
    return found >= 0 ? found + 1 : -found - 1;
  }

  /** Returns whether {@code revision} may be a delete that no response shows. */
  boolean allowDelete(String key, long revision) {
    var entries = seen.getOrDefault(key, Collections.emptyNavigableMap());
    var before = entries.lowerEntry(revision);
    var after = entries.ceilingEntry(revision);
    boolean stoodAcross = before != null && before.getValue().until() >= revision;
    boolean stoodSince = after != null && after.getValue().entry().createRevision() <= revision;
    return !stoodAcross && !stoodSince;
  }

  /** Returns whether a response shows that {@code keyState} was current at {@code revision}. */
  boolean show(KeyState keyState, long revision) {
    var shown =
        seen.getOrDefault(keyState.key(), Collections.emptyNavigableMap())
            .get(keyState.modRevision());
    return shown != null && shown.until() >= revision;
  }

  /**
   * Returns whether a response shows, at {@code revision} or later, that the key was not deleted
   * since {@code keyState}.
   */
  boolean showLife(KeyState keyState, long revision) {
    return lives.getOrDefault(new KeyLifetime(keyState.key(), keyState.createRevision()), 0L)
        >= revision;
  }
}
