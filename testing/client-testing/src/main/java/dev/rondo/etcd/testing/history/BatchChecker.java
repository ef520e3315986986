package dev.rondo.etcd.testing.history;

import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks a history in which writes may share a revision.
 *
 * <p>Any number of writes of unknown outcome could hide in each revision, which are too many
 * possibilities to search. So this checker is given all changes of the store. The writes of each
 * revision must explain exactly its changes, and each response must fit the store at its revision.
 */
final class BatchChecker {
  /** Ends the check at the first contradiction. */
  private static final class Contradiction extends Exception {
    private static final long serialVersionUID = 1L;

    Contradiction(String explanation) {
      super(explanation);
    }
  }

  private final long baseline;
  private final StoreModel store;
  private final Timeline timeline;
  private final Provenance provenance;
  private final UnknownDeletes unknownDeletes;
  private final Map<Long, List<CompletedOperation>> replies; // by revision
  private final Map<Long, List<WatchedChange>> changes; // by revision
  private final Map<RecordedOperation, Long> applied = new HashMap<>(); // with their revisions

  BatchChecker(Baseline baseline, List<RecordedOperation> calls, List<WatchedChange> changes) {
    var judged =
        calls.stream()
            .flatMap(CompletedOperation::of)
            .filter(reply -> reply.revision() >= baseline.revision() || !reply.mayBeStale())
            .toList();
    this.baseline = baseline.revision();
    this.store = new StoreModel(baseline.entries());
    this.timeline = new Timeline(judged);
    this.provenance = new Provenance(baseline.revision(), calls, Set.of());
    this.unknownDeletes = new UnknownDeletes(calls);
    this.replies = judged.stream().collect(groupingBy(CompletedOperation::revision));
    this.changes = changes.stream().collect(groupingBy(WatchedChange::revision));
  }

  Verdict check() {
    var objection = timeline.objection(baseline);
    if (objection.isPresent()) {
      return new Verdict.Violation(objection.get());
    }
    var revisions = new TreeSet<>(replies.keySet());
    revisions.addAll(changes.keySet());
    try {
      for (long revision : revisions) {
        if (revision > baseline) {
          write(revision);
        }
        for (var read : repliesAt(revision, false)) {
          checkResult(read);
        }
      }
    } catch (Contradiction e) {
      return new Verdict.Violation(String.valueOf(e.getMessage()));
    }
    return unknownDeletes.assign(applied.keySet());
  }

  private List<CompletedOperation> repliesAt(long revision, boolean writes) {
    return replies.getOrDefault(revision, List.of()).stream()
        .filter(reply -> reply.writes() == writes)
        .toList();
  }

  private void checkResult(CompletedOperation reply) throws Contradiction {
    var expected = store.effectOf(reply.call().operation(), reply.revision()).result();
    if (!expected.equals(reply.result())) {
      throw new Contradiction(
          reply + " " + MismatchDescription.between(reply, expected, provenance));
    }
  }

  /** Compares the writes of a revision with its changes, and then applies them all at once. */
  private void write(long revision) throws Contradiction {
    var watched = changesAt(revision);
    var writers = writersOf(revision);
    checkSharing(writers, revision);
    var unexplained = new TreeMap<>(watched);
    for (var writer : writers) {
      var effect = store.effectOf(writer.operation(), revision);
      if (!effect.writes() || !unexplained.entrySet().containsAll(effect.changes().entrySet())) {
        throw new Contradiction(
            writer + " does not fit revision " + revision + ", which has " + changes(revision));
      }
      unexplained.keySet().removeAll(effect.changes().keySet());
    }
    if (!unexplained.isEmpty()) {
      unknownDeletes.require(revision, unexplained, writers, store, provenBy(revision));
    }
    store.apply(watched);
  }

  private List<WatchedChange> changes(long revision) {
    return changes.getOrDefault(revision, List.of());
  }

  private Map<String, Optional<KeyState>> changesAt(long revision) throws Contradiction {
    var byKey = new TreeMap<String, Optional<KeyState>>();
    for (var change : changes(revision)) {
      if (byKey.containsKey(change.key())) {
        throw new Contradiction("revision " + revision + " changes " + change.key() + " twice");
      }
      byKey.put(change.key(), change.state());
    }
    return byKey;
  }

  /** Returns the writes that were answered with this revision, or whose values it has. */
  private List<RecordedOperation> writersOf(long revision) throws Contradiction {
    var writers = new LinkedHashSet<RecordedOperation>();
    for (var reply : repliesAt(revision, true)) {
      checkResult(reply);
      writers.add(reply.call());
    }
    for (var change : changes(revision)) {
      if (change.state().isPresent()) {
        var writer = provenance.writerOf(change.state().get());
        if (writer.isEmpty()) {
          throw new Contradiction(
              "revision " + revision + " has " + change + ", which nobody wrote");
        }
        if (writers.add(writer.get())) {
          checkUnanswered(writer.get(), revision);
        }
      }
    }
    writers.forEach(writer -> applied.put(writer, revision));
    return new ArrayList<>(writers);
  }

  private void checkUnanswered(RecordedOperation writer, long revision) throws Contradiction {
    var before = applied.get(writer);
    if (before != null) {
      throw new Contradiction(writer + " was applied twice, at " + before + " and " + revision);
    }
    if (!writer.isUnknown()) {
      throw new Contradiction(writer + " was applied at revision " + revision);
    }
    if (writer.began() > provenBy(revision)) {
      throw new Contradiction(writer + " began when its revision " + revision + " existed already");
    }
  }

  /** Returns the time at which a response first showed that the revision existed. */
  private long provenBy(long revision) {
    return timeline
        .firstProofOf(revision)
        .map(proof -> proof.call().ended())
        .orElse(Long.MAX_VALUE);
  }

  private static void checkSharing(Collection<RecordedOperation> writers, long revision)
      throws Contradiction {
    var kinds = writers.stream().map(writer -> SharingKind.of(writer.operation())).toList();
    if (kinds.size() > 1 && (kinds.get(0).isEmpty() || Set.copyOf(kinds).size() > 1)) {
      throw new Contradiction(writers + " may not share revision " + revision);
    }
  }
}
