package dev.rondo.etcd.testing.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks a history. Cheap checks with simple explanations come first.
 *
 * <p>etcd numbers its states, and each response contains a revision, so there is nearly always only
 * one possible order. The checker finds the write of each value, compares revisions with real time,
 * and then replays the whole history.
 */
final class Checker {
  private final Baseline baseline;
  private final List<RecordedOperation> calls;
  private final List<CompletedOperation> replies;
  private final Timeline timeline;
  private final Provenance provenance;

  Checker(Baseline baseline, List<RecordedOperation> calls, Set<Long> otherRevisions) {
    this.baseline = baseline;
    this.calls = calls;
    this.replies =
        calls.stream().flatMap(CompletedOperation::of).filter(this::canBeJudged).toList();
    this.timeline = new Timeline(replies);
    this.provenance = new Provenance(baseline.revision(), calls, otherRevisions);
  }

  /** Excludes stale reads of states from before the history, which are unknown. */
  private boolean canBeJudged(CompletedOperation operation) {
    return operation.revision() >= baseline.revision() || !operation.mayBeStale();
  }

  Verdict check() {
    return provenance
        .learn(replies)
        .or(() -> timeline.objection(baseline.revision()))
        .<Verdict>map(Verdict.Violation::new)
        .orElseGet(this::replay);
  }

  private Verdict replay() {
    var observations = new Observations(baseline, replies, provenance);
    var strict = replay(observations, Replay.Merging.STRICT);
    var objection = strict.run();
    if (objection.isEmpty()) {
      return new Verdict.Linearizable();
    }
    if (!strict.merged() && !strict.cut()) {
      return new Verdict.Violation(objection.get());
    }
    var lenient = replay(observations, Replay.Merging.LENIENT);
    Optional<Verdict> refused =
        lenient.run().filter(any -> !lenient.cut()).map(Verdict.Violation::new);
    return refused.orElseGet(() -> new Verdict.Undecided(objection.get()));
  }

  private Replay replay(Observations observations, Replay.Merging merging) {
    var conditionIndex = new ConditionIndex(calls);
    var candidates = new Candidates(calls, gaps(), provenance, observations, conditionIndex);
    var relevantState = new RelevantState(observations, conditionIndex);
    return new Replay(
        baseline, timeline, provenance, observations, candidates, relevantState, merging);
  }

  /**
   * Returns the revisions without a known write. Stops when there are more than the operations can
   * explain.
   */
  private List<Long> gaps() {
    var gaps = new ArrayList<Long>();
    for (long revision = baseline.revision() + 1;
        gaps.size() <= calls.size() && timeline.firstProofOf(revision).isPresent();
        revision++) {
      if (!provenance.isOfOtherKeys(revision)
          && provenance.confirmedAt(revision).isEmpty()
          && provenance.discoveredAt(revision).isEmpty()) {
        gaps.add(revision);
      }
    }
    return gaps;
  }
}
