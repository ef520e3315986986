package dev.rondo.etcd.integration.jetcd.faults;

import dev.rondo.etcd.integration.jetcd.faults.program.Note;
import dev.rondo.etcd.integration.jetcd.faults.program.RoundStep;
import dev.rondo.etcd.integration.jetcd.faults.program.Topic;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares what the program has seen in one round on jetcd and on our jar.
 *
 * <p>On ours, each call must succeed and each check must hold, with two exceptions. A call may fail
 * if the same call has failed in the same way on jetcd. And without exactly-once, a write may fail
 * if etcd says that it has timed out: which member gets a write, and whether before or after an
 * election, is luck on both jars. All else that differs must be a {@link ListedDifference}.
 */
final class RoundComparison {
  /** The calls that jetcd does not retry when etcd has lost them; a test shows that. */
  static final Set<Topic> PLAIN_WRITES = Set.of(Topic.PUT, Topic.DELETE, Topic.TXN, Topic.PROCLAIM);

  private static final String TIMED_OUT = "etcdserver: request timed out";

  /** The same timeout at a member that has had no leader since the write arrived. */
  private static final String TIMED_OUT_WITHOUT_LEADER = "context deadline exceeded";

  private static final Set<Topic> CHANGES =
      Set.of(Topic.PUT, Topic.DELETE, Topic.TXN, Topic.REVOKE);

  private final ClusterFault fault;
  private final Set<RoundStep> lossySteps;
  private final RoundOutcome jetcd;
  private final RoundOutcome ours;
  private final Set<String> undeterminedActors = new HashSet<>();
  private final List<String> violations = new ArrayList<>();
  private final Set<ListedDifference> differences = EnumSet.noneOf(ListedDifference.class);
  private int equalResults;

  /**
   * Compares two outcomes.
   *
   * @param lossySteps the steps in which etcd may have lost writes, or been too busy for them
   */
  RoundComparison(
      ClusterFault fault, Set<RoundStep> lossySteps, RoundOutcome jetcd, RoundOutcome ours) {
    this.fault = fault;
    this.lossySteps = lossySteps;
    this.jetcd = jetcd;
    this.ours = ours;
    ours.stuck().forEach(actor -> violations.add(ours.jar() + ": " + actor + " is blocked"));
    ours.notes().forEach(this::compare);
  }

  List<String> violations() {
    return violations;
  }

  Set<ListedDifference> differences() {
    return differences;
  }

  int equalResults() {
    return equalResults;
  }

  private void compare(Note own) {
    Note theirs =
        jetcd
            .note(own.name())
            .orElse(new Note(own.name(), own.topic(), own.step(), Note.CallState.PENDING, "", ""));
    if (!isAllowed(theirs, own)) {
      violations.add(
          "%s (%s, %s)%n    JETCD: %s%n    %s: %s"
              .formatted(own.name(), own.topic(), own.step(), theirs, ours.jar(), own));
    }
    if (CHANGES.contains(own.topic()) && !(own.isSuccess() && theirs.isSuccess())) {
      undeterminedActors.add(own.actor());
    }
  }

  private boolean isAllowed(Note theirs, Note own) {
    if (!own.isSuccess()) {
      return isSameFailure(theirs, own) || isBadLuck(theirs, own);
    }
    return switch (theirs.state()) {
      case SUCCEEDED -> areResultsAllowed(theirs, own);
      case FAILED -> isGainListed(theirs);
      case PENDING -> isCallbackAllowed(own);
    };
  }

  private static boolean isSameFailure(Note theirs, Note own) {
    // The text of a check is empty: it must hold, whatever jetcd does.
    return own.state() == Note.CallState.FAILED
        && theirs.state() == Note.CallState.FAILED
        && !own.text().isEmpty()
        && own.text().equals(theirs.text());
  }

  private boolean isBadLuck(Note theirs, Note own) {
    boolean haveBothTimedOut = theirs.text().contains(TIMED_OUT) && own.text().contains(TIMED_OUT);
    return ours.jar() == ClientJar.RONDO
        && isLostByEtcd(own)
        && lossySteps.contains(own.step())
        && (haveBothTimedOut
            ? classAndCode(theirs).equals(classAndCode(own))
            : found(ListedDifference.WRITES_GO_TO_THE_LEADER));
  }

  static boolean isLostByEtcd(Note note) {
    return PLAIN_WRITES.contains(note.topic())
        && (note.text().contains(TIMED_OUT) || note.text().endsWith(TIMED_OUT_WITHOUT_LEADER));
  }

  /** The rest of the text depends on what the member believes to be the cause. */
  private static String classAndCode(Note lost) {
    return lost.text().substring(0, lost.text().indexOf(TIMED_OUT));
  }

  private boolean areResultsAllowed(Note theirs, Note own) {
    if (!isCallbackAllowed(own)) {
      return false;
    }
    if (undeterminedActors.contains(own.actor())) {
      return true;
    }
    if (own.text().equals(theirs.text())) {
      equalResults++;
      return true;
    }
    return switch (own.topic()) {
      case REVOKE ->
          own.text().equals("revoked")
              && (own.step() == RoundStep.DURING || lossySteps.contains(own.step()))
              && found(ListedDifference.REVOKE_IS_RETRIED);
      case WATCH_CALLBACKS, OBSERVER_CALLBACKS, LONG_LEASE_CALLBACKS ->
          found(
              own.text().isEmpty()
                  ? ListedDifference.STREAMS_RESUME
                  : ListedDifference.RESTORE_ENDS_WATCHES);
      case SHORT_LEASE_CALLBACKS ->
          found(
              own.text().isEmpty()
                  ? ListedDifference.STREAMS_RESUME
                  : ListedDifference.LEASE_IS_GIVEN_UP);
      default -> false;
    };
  }

  /** Returns false if a stream has ended that should have resumed. */
  private boolean isCallbackAllowed(Note own) {
    return switch (own.topic()) {
      case WATCH_CALLBACKS ->
          own.text().isEmpty()
              || (fault.mishap().isRestore() && own.text().equals("onError CompactedException"));
      case OBSERVER_CALLBACKS, LONG_LEASE_CALLBACKS -> own.text().isEmpty();
      default -> true;
    };
  }

  /** Looks up why something has failed on jetcd only. */
  private boolean isGainListed(Note theirs) {
    if (isLostByEtcd(theirs) && ours.jar() == ClientJar.RONDO) {
      return found(ListedDifference.WRITES_GO_TO_THE_LEADER);
    }
    return found(
        switch (theirs.topic()) {
          case LOCK, CAMPAIGN, ONE_HOLDS_AT_A_TIME -> ListedDifference.QUEUES_ARE_IN_THE_CLIENT;
          case CANCELLED_LOCK_IS_FREE -> ListedDifference.CANCELLED_LOCK_LEAVES;
          case WORKER_IS_REGISTERED -> ListedDifference.LEASE_IS_GIVEN_UP;
          case MIRROR_IS_COMPLETE, OBSERVER_IS_INFORMED -> ListedDifference.STREAMS_RESUME;
          default -> ListedDifference.FEWER_CALLS_FAIL;
        });
  }

  private boolean found(ListedDifference difference) {
    differences.add(difference);
    return true;
  }
}
