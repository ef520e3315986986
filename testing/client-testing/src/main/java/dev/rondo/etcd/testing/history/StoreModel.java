package dev.rondo.etcd.testing.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A model of etcd, which predicts its contents and its responses. */
final class StoreModel {
  /**
   * The predicted result and changes of an operation.
   *
   * @param changes the new state of each changed key, which is empty if the key is deleted
   */
  record Effect(Result result, NavigableMap<String, Optional<KeyState>> changes) {
    boolean writes() {
      return !changes.isEmpty();
    }
  }

  private final TreeMap<String, KeyState> entries;

  StoreModel(Collection<KeyState> entries) {
    this.entries = new TreeMap<>();
    entries.forEach(keyState -> this.entries.put(keyState.key(), keyState));
  }

  private StoreModel(StoreModel other) {
    this.entries = new TreeMap<>(other.entries);
  }

  StoreModel copy() {
    return new StoreModel(this);
  }

  /** Returns all keys. */
  Collection<KeyState> entries() {
    return entries.values();
  }

  /** Returns the effect of {@code operation} at {@code revision}, without applying it. */
  Effect effectOf(Operation operation, long revision) {
    var changes = new TreeMap<String, Optional<KeyState>>();
    return new Effect(run(operation, revision, changes), changes);
  }

  void apply(Effect effect) {
    apply(effect.changes());
  }

  void apply(Map<String, Optional<KeyState>> changes) {
    changes.forEach(
        (key, entry) ->
            entry.ifPresentOrElse(put -> entries.put(key, put), () -> entries.remove(key)));
  }

  private Result run(
      Operation operation, long revision, NavigableMap<String, Optional<KeyState>> changes) {
    if (operation instanceof Operation.Put put) {
      return put(put, revision, changes);
    }
    if (operation instanceof Operation.Get get) {
      return new Result.Get(range(get.keys(), changes));
    }
    if (operation instanceof Operation.Delete delete) {
      return delete(delete, changes);
    }
    return txn((Operation.Txn) operation, revision, changes);
  }

  private Result put(
      Operation.Put put, long revision, NavigableMap<String, Optional<KeyState>> changes) {
    var before = find(put.key(), changes);
    changes.put(
        put.key(),
        Optional.of(
            new KeyState(
                put.key(),
                put.value(),
                before == null ? revision : before.createRevision(),
                revision,
                before == null ? 1 : before.version() + 1)));
    return new Result.Put(put.previous() ? Optional.ofNullable(before) : Optional.empty());
  }

  private Result delete(Operation.Delete delete, NavigableMap<String, Optional<KeyState>> changes) {
    var deleted = range(delete.keys(), changes);
    deleted.forEach(keyState -> changes.put(keyState.key(), Optional.empty()));
    return new Result.Delete(deleted.size(), delete.previous() ? deleted : List.of());
  }

  private Result txn(
      Operation.Txn txn, long revision, NavigableMap<String, Optional<KeyState>> changes) {
    boolean succeeded =
        txn.conditions().stream()
            .allMatch(txnCondition -> txnCondition.holds(entries.get(txnCondition.key())));
    var results = new ArrayList<Result>();
    for (var operation : txn.branch(succeeded)) {
      results.add(run(operation, revision, changes));
    }
    return new Result.Txn(succeeded, results);
  }

  private @Nullable KeyState find(String key, Map<String, Optional<KeyState>> changes) {
    var changed = changes.get(key);
    return changed == null ? entries.get(key) : changed.orElse(null);
  }

  private List<KeyState> range(KeySpan keySpan, NavigableMap<String, Optional<KeyState>> changes) {
    var stored = entries.subMap(keySpan.from(), keySpan.to());
    if (changes.isEmpty()) {
      return List.copyOf(stored.values());
    }
    var merged = new TreeMap<>(stored);
    changes
        .subMap(keySpan.from(), true, keySpan.to(), false)
        .forEach(
            (key, entry) ->
                entry.ifPresentOrElse(put -> merged.put(key, put), () -> merged.remove(key)));
    return List.copyOf(merged.values());
  }
}
