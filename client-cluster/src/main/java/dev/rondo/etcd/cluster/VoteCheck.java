package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a new member, which the member list shows as a voter, really runs and votes.
 *
 * <p>The member's own status is not always enough. If an update has {@linkplain LearnerBugs hidden
 * a learner}, the member reports itself as a voter too. Only Raft knows better, and Raft never
 * makes a learner the leader. So where other proof is missing, the member has to take over the
 * leadership.
 */
final class VoteCheck {
  /** A leadership transfer to a voter usually takes a few round trips. */
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

  private final MemberConnection connection;
  private final MembershipHistory history;
  private boolean hasTransferTimedOut;

  VoteCheck(MemberConnection connection, MembershipHistory history) {
    this.connection = connection;
    this.history = history;
  }

  /**
   * Fails unless the member runs and votes.
   *
   * @return whether this check has transferred the leadership to the member
   */
  boolean require(String operation, Member member, MemberStatuses statuses) {
    Optional<MemberStatus> own = statuses.of(member);
    boolean isLeader = statuses.leader().equals(member.id());
    if (own.isEmpty() && !mayBeRunning(member, isLeader)) {
      throw Refusals.unavailable(operation, member);
    }
    if (own.filter(MemberStatus::isLearner).isPresent()) {
      throw Refusals.of(
          Code.LEARNER_NOT_READY,
          operation,
          member.name()
              + " is listed as a voting member, but still reports that it is a learner. Wait until"
              + " the member has applied its promotion");
    }
    boolean needsTransfer = !isLeader && (own.isEmpty() || mayBeHiddenLearner(member, statuses));
    if (needsTransfer) {
      transferLeadership(operation, member, statuses);
    }
    history.addProvenVoter(member.id());
    return needsTransfer;
  }

  /**
   * Checks a member that is about to be returned as a voter. No step depends on this check, so it
   * only warns if the member or the leader cannot be asked.
   */
  void checkResult(String operation, Member member, List<Member> members) {
    if (!member.isStarted()) {
      throw Refusals.unavailable(operation, member);
    }
    if (history.isProvenVoter(member.id())) {
      return;
    }
    MemberStatuses statuses = connection.statuses(members);
    if (!mayBeHiddenLearner(member, statuses) || statuses.leader().equals(member.id())) {
      return;
    }
    if (statuses.of(member).isPresent() && statuses.hasLeaderResponded()) {
      require(operation, member, statuses);
    } else {
      LearnerBugs.warnOfUnconfirmedVote(member);
    }
  }

  /**
   * Returns whether a member without a response may only be out of this client's reach. A transfer
   * to a voter that is down blocks writes for an election timeout, so it is not tried twice.
   */
  private boolean mayBeRunning(Member member, boolean isLeader) {
    return member.isStarted()
        && !history.hasReached(member.id())
        && (isLeader || !hasTransferTimedOut);
  }

  private boolean mayBeHiddenLearner(Member member, MemberStatuses statuses) {
    return !history.isProvenVoter(member.id()) && LearnerBugs.mayHideLearner(statuses.versions());
  }

  private void transferLeadership(String operation, Member member, MemberStatuses statuses) {
    try {
      MaintenanceClient.over(connection.including(statuses.members()))
          .with(call -> call.timeout(TRANSFER_TIMEOUT))
          .moveLeader(member.id());
    } catch (OutcomeUnknownException e) {
      if (e.code() == Code.CANCELLED) {
        throw e;
      }
      hasTransferTimedOut = true;
      String reason =
          statuses.of(member).isEmpty()
              ? " does not respond, and did not take over the leadership when asked to prove that"
                  + " it votes. Check that its server is running"
              : " is listed as a voting member, but did not take over the leadership, so it may not"
                  + " vote. That happens if its peer URLs were updated while it was a learner (etcd"
                  + " issue 21694). In that case, remove the member, delete its data directory, and"
                  + " add it again";
      throw EtcdException.of(
          Code.LEARNER_NOT_READY, WriteOutcome.NOT_APPLIED, operation, member.name() + reason, e);
    } catch (EtcdException e) {
      if (e.code() != Code.NOT_LEADER || statuses.hasLeaderResponded()) {
        throw e;
      }
      String reason =
          " cannot prove that it votes, because the leader does not respond to this client. If you"
              + " know that the member votes, finish the replacement with remove(old)";
      throw EtcdException.of(
          Code.LEARNER_NOT_READY, WriteOutcome.NOT_APPLIED, operation, member.name() + reason, e);
    }
  }
}
