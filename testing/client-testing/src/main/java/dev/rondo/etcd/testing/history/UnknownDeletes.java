package dev.rondo.etcd.testing.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds a write of unknown outcome for each deletion that no response explains. A deletion has no
 * value that names its write, so this takes a search. Each write may be used once.
 */
final class UnknownDeletes {
  private static final int MOST_STEPS = 1_000_000;

  /**
   * A revision with deletions that no response explains.
   *
   * @param ways to explain them. A way needs one write from each of its lists.
   */
  private record OpenRevision(String description, List<List<List<RecordedOperation>>> ways) {}

  private final List<RecordedOperation> candidates;
  private final List<OpenRevision> open = new ArrayList<>();
  private final Set<RecordedOperation> spent = new HashSet<>();
  private int steps;
  private int furthest; // the index of the last open revision that the search has reached

  UnknownDeletes(List<RecordedOperation> calls) {
    this.candidates =
        calls.stream()
            .filter(RecordedOperation::isUnknown)
            .filter(call -> call.operation().parts().anyMatch(Operation.Delete.class::isInstance))
            .toList();
  }

  /**
   * Notes changes that need writes of unknown outcome.
   *
   * @param writers the known writes of the same revision
   * @param before the store before the revision
   * @param time by which the writes must have begun
   */
  void require(
      long revision,
      Map<String, Optional<KeyState>> changes,
      List<RecordedOperation> writers,
      StoreModel before,
      long time) {
    var begun = candidates.stream().filter(call -> call.began() <= time).toList();
    var ways = new ArrayList<List<List<RecordedOperation>>>();
    if (writers.isEmpty()) {
      ways.add(List.of(causing(changes, begun, before, revision)));
    }
    for (var kind : List.of(SharingKind.CONDITIONAL_DELETE, SharingKind.DELETE)) {
      if (writers.size() + changes.size() > 1 && ofKind(kind, writers).equals(writers)) {
        var alike = ofKind(kind, begun);
        ways.add(
            changes.entrySet().stream()
                .map(change -> causing(Map.ofEntries(change), alike, before, revision))
                .toList());
      }
    }
    ways.removeIf(way -> way.stream().anyMatch(List::isEmpty));
    open.add(new OpenRevision("revision " + revision + " deletes " + changes.keySet(), ways));
  }

  private static List<RecordedOperation> ofKind(SharingKind kind, List<RecordedOperation> calls) {
    return calls.stream()
        .filter(call -> SharingKind.of(call.operation()).equals(Optional.of(kind)))
        .toList();
  }

  private static List<RecordedOperation> causing(
      Map<String, Optional<KeyState>> changes,
      List<RecordedOperation> calls,
      StoreModel before,
      long revision) {
    return calls.stream()
        .filter(call -> before.effectOf(call.operation(), revision).changes().equals(changes))
        .toList();
  }

  /** Returns whether the writes suffice, without those that are {@code applied} elsewhere. */
  Verdict assign(Set<RecordedOperation> applied) {
    for (var revision : open) {
      if (revision.ways().isEmpty()) {
        return new Verdict.Violation(revision.description() + ", which no write explains");
      }
    }
    spent.addAll(applied);
    if (explainFrom(0)) {
      return new Verdict.Linearizable();
    }
    var explanation =
        open.get(furthest).description() + ", but each write that fits is needed elsewhere";
    return steps > MOST_STEPS
        ? new Verdict.Undecided(explanation)
        : new Verdict.Violation(explanation);
  }

  private boolean explainFrom(int index) {
    if (index == open.size()) {
      return true;
    }
    furthest = Math.max(furthest, index);
    for (var way : open.get(index).ways()) {
      if (choose(way, index)) {
        return true;
      }
    }
    return false;
  }

  /** Of equal operations only one is tried, because all of them have begun for later revisions. */
  private boolean choose(List<List<RecordedOperation>> way, int index) {
    if (way.isEmpty()) {
      return explainFrom(index + 1);
    }
    var tried = new HashSet<Operation>();
    for (var call : way.get(0)) {
      if (!spent.contains(call) && tried.add(call.operation()) && ++steps <= MOST_STEPS) {
        spent.add(call);
        if (choose(way.subList(1, way.size()), index)) {
          return true;
        }
        spent.remove(call);
      }
    }
    return false;
  }
}
