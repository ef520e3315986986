package dev.rondo.etcd.testing.history;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the writes of a history to a model, in the order of their revisions, and compares all
 * responses.
 *
 * <p>If a revision has no known write, there is one branch for each write of unknown outcome that
 * fits. All branches are followed until responses exclude them.
 */
final class Replay {
  private static final int EXACT_BRANCHES = 200; // more are merged if their stores are equal
  private static final int MOST_BRANCHES = 1_000;

  /** How to merge two branches that lead to the same store by different assumptions. */
  enum Merging {
    /** Keeps the assumptions of one branch. If a history is accepted, it is linearizable. */
    STRICT,
    /**
     * Keeps only the assumptions that both branches share. If a history is rejected, it is not
     * linearizable.
     */
    LENIENT
  }

  private final Baseline baseline;
  private final Timeline timeline;
  private final Provenance provenance;
  private final Observations observations;
  private final Candidates candidates;
  private final RelevantState relevantState;
  private final Merging merging;
  private final Map<Long, List<CompletedOperation>> reads = new HashMap<>(); // by revision
  private List<Branch> branches;
  private int nextGap;
  private boolean merged;
  private boolean cut;

  Replay(
      Baseline baseline,
      Timeline timeline,
      Provenance provenance,
      Observations observations,
      Candidates candidates,
      RelevantState relevantState,
      Merging merging) {
    this.baseline = baseline;
    this.timeline = timeline;
    this.provenance = provenance;
    this.observations = observations;
    this.candidates = candidates;
    this.relevantState = relevantState;
    this.merging = merging;
    for (var operation : timeline.byRevision()) {
      if (!operation.writes()) {
        reads.computeIfAbsent(operation.revision(), any -> new ArrayList<>()).add(operation);
      }
    }
    branches = List.of(new Branch(new StoreModel(baseline.entries())));
  }

  /** Returns whether branches were merged for which later responses may differ. */
  boolean merged() {
    return merged;
  }

  /** Returns whether branches were dropped because there were too many. */
  boolean cut() {
    return cut;
  }

  /**
   * Runs until the end, or until a response or a revision contradicts all branches. Returns the
   * contradiction, if there is one.
   */
  Optional<String> run() {
    var objection = read(baseline.revision());
    for (long revision = baseline.revision() + 1;
        objection.isEmpty() && timeline.firstProofOf(revision).isPresent();
        revision++) {
      objection = write(revision);
      if (objection.isEmpty()) {
        objection = read(revision);
      }
    }
    return objection;
  }

  private Optional<String> read(long revision) {
    for (var operation : reads.getOrDefault(revision, List.of())) {
      var objection = keepThoseThatAnswer(operation);
      if (objection.isPresent()) {
        return objection;
      }
    }
    return Optional.empty();
  }

  private Optional<String> write(long revision) {
    var confirmed = provenance.confirmedAt(revision);
    var discovered = provenance.discoveredAt(revision);
    if (provenance.isOfOtherKeys(revision)) {
      return confirmed
          .map(CompletedOperation::call)
          .or(() -> discovered)
          .map(call -> call + " has a revision that changed only other keys");
    }
    var objection =
        confirmed.isPresent()
            ? keepThoseThatAnswer(confirmed.get())
            : discovered.isPresent() ? apply(discovered.get(), revision) : guess(revision);
    merge(revision);
    return objection;
  }

  private Optional<String> keepThoseThatAnswer(CompletedOperation operation) {
    var kept = new ArrayList<Branch>();
    for (var branch : branches) {
      var effect = branch.store().effectOf(operation.call().operation(), operation.revision());
      if (effect.result().equals(operation.result())) {
        branch.store().apply(effect);
        kept.add(branch);
      }
    }
    return kept.isEmpty() ? Optional.of(mismatch(operation)) : keep(kept);
  }

  private Optional<String> apply(RecordedOperation call, long revision) {
    var proof = timeline.firstProofOf(revision).orElseThrow();
    if (call.began() > proof.call().ended()) {
      return Optional.of(
          call + " was seen with revision " + revision + ", but began after the end of " + proof);
    }
    var kept = new ArrayList<Branch>();
    for (var branch : branches) {
      var effect = branch.store().effectOf(call.operation(), revision);
      if (effect.writes()) {
        branch.store().apply(effect);
        kept.add(branch);
      }
    }
    return kept.isEmpty()
        ? Optional.of(
            call + " was seen with revision " + revision + ", but would have changed nothing there")
        : keep(kept);
  }

  private Optional<String> guess(long revision) {
    var proof = timeline.firstProofOf(revision).orElseThrow();
    var fitting = candidates.fitting(nextGap++);
    var kept = new ArrayList<Branch>();
    for (var branch : branches) {
      for (var equivalentWrites : fitting) {
        equivalentWrites
            .next(proof.call().ended(), branch.spent())
            .flatMap(call -> guess(branch, call, revision))
            .ifPresent(kept::add);
      }
    }
    return kept.isEmpty() ? Optional.of(unexplained(revision, proof)) : keep(kept);
  }

  private Optional<Branch> guess(Branch branch, RecordedOperation call, long revision) {
    var effect = branch.store().effectOf(call.operation(), revision);
    return effect.writes() && observations.allow(effect, revision)
        ? Optional.of(branch.guessing(call, effect))
        : Optional.empty();
  }

  private Optional<String> keep(List<Branch> kept) {
    branches = kept;
    return Optional.empty();
  }

  private void merge(long revision) {
    if (branches.size() > 1) {
      long seen = timeline.firstProofOf(revision).orElseThrow().call().ended();
      branches.forEach(branch -> candidates.forget(branch.spent(), nextGap, seen));
      var distinct = new LinkedHashMap<Object, Branch>();
      branches.forEach(branch -> distinct.putIfAbsent(prospect(branch, revision), branch));
      branches = new ArrayList<>(distinct.values());
    }
    if (branches.size() > EXACT_BRANCHES) {
      var distinct = new LinkedHashMap<Object, Branch>();
      branches.forEach(
          branch ->
              distinct.merge(relevantState.of(branch.store(), revision), branch, this::merge));
      branches = new ArrayList<>(distinct.values());
    }
    if (branches.size() > MOST_BRANCHES) {
      branches = branches.subList(0, MOST_BRANCHES);
      cut = true;
    }
    if (branches.size() == 1) {
      var spent = branches.get(0).spent();
      spent.forEach(candidates::remove);
      spent.clear();
    }
  }

  private Object prospect(Branch branch, long revision) {
    return List.of(relevantState.of(branch.store(), revision), branch.spent());
  }

  private Branch merge(Branch one, Branch other) {
    merged = true;
    if (merging == Merging.LENIENT) {
      one.spent().retainAll(other.spent());
    }
    return one;
  }

  private String mismatch(CompletedOperation operation) {
    var storeModel = branches.get(0).store();
    var expected = storeModel.effectOf(operation.call().operation(), operation.revision()).result();
    return operation
        + " "
        + MismatchDescription.between(operation, expected, provenance)
        + guesses();
  }

  private String unexplained(long revision, CompletedOperation proof) {
    return proof
        + " proves that there was a revision "
        + revision
        + ", but no answered write has it, and it fits none of the "
        + candidates.size()
        + " writes whose outcome is unknown and whose values nobody saw"
        + guesses();
  }

  private String guesses() {
    var spent = branches.get(0).spent();
    if (spent.isEmpty()) {
      return "";
    }
    return "\nThat is if these were applied: "
        + spent.stream().map(RecordedOperation::toString).collect(joining(", "))
        + "; the other ways to place the writes of unknown outcome, "
        + (branches.size() - 1)
        + " of them until here, fail as well";
  }
}
