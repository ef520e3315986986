package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.cluster.internal.MemberUpdates;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Verifies that a new member is really running and voting, once the member list shows it as a
 * voter. {@link MembershipChange} makes this check before it removes the old member.
 *
 * <p>The member's own status is not always enough. Because of {@linkplain MemberUpdates an etcd
 * bug}, a learner whose peer URLs have been updated can appear as a voter both in the member list
 * and in its own status. Only Raft still knows that the member is a learner, and Raft never makes a
 * learner the leader. So if there is no other proof, this class transfers the leadership to the
 * member as a test.
 */
final class VoteCheck {
  /**
   * How long to wait for a leadership transfer. A transfer to a running voter usually takes only a
   * few round trips, so a transfer that takes this long counts as failed.
   */
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

  private final MemberConnection connection;
  private final MembershipHistory history;
  private boolean hasTransferTimedOut;

  VoteCheck(MemberConnection connection, MembershipHistory history) {
    this.connection = connection;
    this.history = history;
  }

  /**
   * Throws an {@link EtcdException} unless the member is running and votes. Transfers the
   * leadership to the member if there is no other way to find out.
   *
   * @return whether this method has transferred the leadership to the member
   */
  boolean require(String operation, Member member, MemberStatuses statuses) {
    Optional<MemberStatus> own = statuses.of(member);
    boolean isLeader = statuses.leader().equals(member.id());
    if (own.isEmpty() && !mayBeRunning(member, isLeader)) {
      throw MembershipErrors.unavailable(operation, member);
    }
    if (own.filter(MemberStatus::isLearner).isPresent()) {
      throw MembershipErrors.of(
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
   * Verifies a member just before {@code replace} or {@code promoteWhenInSync} returns it as a
   * voter. Throws if the member has never started. Beyond that, this check only looks for a hidden
   * learner, which is {@linkplain MemberUpdates a learner that is listed as a voter}, on the etcd
   * versions that have that bug.
   *
   * <p>If the member or the leader does not respond, a hidden learner cannot be ruled out, so this
   * method throws.
   */
  void checkResult(String operation, Member member, List<Member> members) {
    if (!member.isStarted()) {
      throw MembershipErrors.unavailable(operation, member);
    }
    if (history.isProvenVoter(member.id())) {
      return;
    }
    MemberStatuses statuses = connection.statuses(members);
    if (!mayBeHiddenLearner(member, statuses) || statuses.leader().equals(member.id())) {
      return;
    }
    if (statuses.of(member).isEmpty() || !statuses.hasLeaderResponded()) {
      throw MembershipErrors.of(
          Code.LEARNER_NOT_READY,
          operation,
          "cannot confirm that "
              + member.name()
              + " votes, because that member or the leader does not respond, and this etcd version"
              + " can list a learner as a voting member (etcd issue 21694). Check that this client"
              + " can reach both, and repeat the call. If you know that the member votes, no step is left");
    }
    require(operation, member, statuses);
  }

  /**
   * Returns whether a member that has not responded may nevertheless be running, at an address that
   * this client cannot reach. If so, the caller may test the member with a leadership transfer.
   * Returns true only if all of these conditions hold:
   *
   * <ul>
   *   <li>The member has started at least once.
   *   <li>The member has never responded to this client. If it has, its address is reachable, so
   *       the member is presumably down.
   *   <li>No leadership transfer has timed out during this call. This prevents repeated transfers
   *       to a member that does not respond, because each transfer to a voter that is down blocks
   *       writes for one election timeout. This condition is ignored if the member is now the
   *       leader, for example because the transfer succeeded late.
   * </ul>
   */
  private boolean mayBeRunning(Member member, boolean isLeader) {
    return member.isStarted()
        && !history.hasReached(member.id())
        && (isLeader || !hasTransferTimedOut);
  }

  private boolean mayBeHiddenLearner(Member member, MemberStatuses statuses) {
    return !history.isProvenVoter(member.id()) && MemberUpdates.mayHideLearner(statuses.versions());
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
