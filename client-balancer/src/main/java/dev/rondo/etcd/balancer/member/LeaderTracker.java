package dev.rondo.etcd.balancer.member;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the cluster's current Raft term and leader, as derived from the members' reports. The
 * report with the highest term normally wins. The exception is a restore from a backup, after which
 * the term may be lower, or the same term may have a different leader. {@link LeaderMonitor}
 * supplies the reports.
 *
 * <p>Used in gRPC's synchronization context, except for {@link #term}, {@link #leaderId}, {@link
 * #isNewTerm} and {@link #successor}.
 */
public final class LeaderTracker {
  private volatile long term;
  private volatile long leaderId; // 0 while no member has reported a leader in this term
  private boolean isLost; // the client has lost its connection to the leader
  private boolean isQuorumConfirmed; // a quorum probe has succeeded since the leader was lost
  private boolean isHandover; // the leader is shutting down, and writes wait for its successor
  private boolean mayBeRestarted; // a member has disconnected, or its report has changed
  private boolean mayBeRestored; // a restore from a backup may have lowered the term
  private volatile long probedTerm; // written by many threads; a race only causes an extra probe

  /**
   * Returns a tracker for a new gRPC channel that has not connected yet. The new tracker starts
   * with the same term and leader, but regards them as {@linkplain #termUnconfirmed unconfirmed}.
   */
  LeaderTracker successor() {
    LeaderTracker next = new LeaderTracker();
    next.term = term;
    next.leaderId = leaderId;
    next.termUnconfirmed();
    return next;
  }

  /**
   * Returns whether the Raft term from a response header is higher than any term in the members'
   * reports, in which case the caller should probe the members.
   *
   * <p>Returns true only once for each term. Some servers, such as proxies, never include the term
   * in their status, and every response would otherwise trigger new probes.
   */
  public boolean isNewTerm(long seen) {
    if (seen <= term || seen <= probedTerm) {
      return false;
    }
    probedTerm = seen;
    return true;
  }

  /** Returns the latest Raft term that a member has reported, or 0 if there is none. */
  public long term() {
    return term;
  }

  /** Returns the leader's member ID, or 0 if there is no leader or it is unknown. */
  public long leaderId() {
    return leaderId;
  }

  /**
   * Updates the term and the leader from a member's report. A report with an older term is ignored,
   * unless the cluster may have been restored from a backup.
   *
   * @return whether the term or the leader has changed
   */
  boolean reportReceived(MemberReport report) {
    boolean reportsLostLeader = isLost && report.term() == term && report.leaderId() == leaderId;
    if ((mayBeRestored && report.term() <= term && !reportsLostLeader)
        || (mayBeRestarted && reportsSecondLeader(report))) {
      mayBeRestarted = false; // only once, or members that disagree would be probed nonstop
      reset();
    }
    mayBeRestored = false;
    if (report.term() < term || (report.term() == term && leaderId != 0)) {
      return false;
    }
    boolean hasChanged = report.term() > term || report.leaderId() != leaderId;
    term = report.term();
    leaderId = report.leaderId();
    isLost = isLost && !hasChanged;
    isQuorumConfirmed = isQuorumConfirmed && !hasChanged;
    isHandover = isHandover && !(hasChanged && leaderId != 0);
    return hasChanged;
  }

  /**
   * Returns whether the report has a different leader for the current term. Raft allows only one
   * leader per term, so this indicates that the cluster was restored from a backup.
   */
  private boolean reportsSecondLeader(MemberReport report) {
    return report.term() == term
        && leaderId != 0
        && report.leaderId() != 0
        && report.leaderId() != leaderId;
  }

  /**
   * Records that a member's report has changed. The member may have restarted without the client
   * noticing, because a proxy can keep the connection open.
   */
  void memberChanged() {
    mayBeRestarted = true;
  }

  /**
   * Handles the loss of the connection to a member.
   *
   * @param member the member's last report; null if it never reported
   */
  void memberDisconnected(@Nullable MemberReport member) {
    mayBeRestarted = true;
    if (member != null && isLeader(member)) {
      isLost = true;
      isQuorumConfirmed = false;
    }
  }

  /**
   * Returns whether this report comes from the leader. Always returns false while the leader is
   * unknown ({@code leaderId} is 0). Without that check, a proxy would look like the leader,
   * because a proxy reports 0 as its member ID.
   */
  boolean isLeader(MemberReport member) {
    return leaderId != 0 && member.memberId() == leaderId;
  }

  /**
   * Records that no connected member confirms the latest known term, so the next report is accepted
   * even if its term is lower. The reason is that the cluster may have been restored from a backup,
   * which can lower the term. The client does not always see a restore as a complete outage, for
   * example if the members are restored one by one.
   */
  void termUnconfirmed() {
    mayBeRestored = true;
    probedTerm = 0;
  }

  /**
   * Forgets the term and the leader. Used when the cluster has been replaced or restored, or when
   * its members have stopped reporting this information.
   */
  void reset() {
    probedTerm = 0;
    term = 0;
    leaderId = 0;
    isLost = false;
    isQuorumConfirmed = false;
    isHandover = false;
  }

  /** Starts or ends the wait for the successor of a leader that is shutting down. */
  void setHandover(boolean given) {
    isHandover = given;
  }

  /** Returns whether writes wait for the successor of a leader that is shutting down. */
  public boolean isHandover() {
    return isHandover;
  }

  /**
   * Records that a quorum probe has succeeded at another member after the client lost its
   * connection to the leader. This means that the leader is alive, although this client cannot
   * reach it.
   */
  void quorumConfirmed() {
    isQuorumConfirmed = true;
  }

  /**
   * Returns whether members have reported the current term, but none has reported a leader for it,
   * as during an election.
   */
  boolean isUnknown() {
    return term != 0 && leaderId == 0;
  }

  /**
   * Returns whether the client has lost its connection to the leader, and has no evidence yet that
   * the leader is still alive.
   */
  public boolean isMissing() {
    return isLost && !isQuorumConfirmed;
  }

  /**
   * Returns the members that may receive a request that should go to the leader:
   *
   * <ul>
   *   <li>Only the leader, if it is known and connected.
   *   <li>No member, so that the request waits, if an election is in progress, the leader may be
   *       down or is shutting down, or the leader has not confirmed its role yet.
   *   <li>All connected voting members, if the leader is alive but the client is not connected to
   *       it, or if no member provides leader information at all.
   * </ul>
   */
  public List<ConnectedMember> leaderTargets(List<ConnectedMember> connectedVoters) {
    for (ConnectedMember voter : connectedVoters) {
      MemberReport report = voter.report();
      if (report != null && isLeader(report)) {
        // Check that this member regards itself as the leader. It may have restarted, or may not
        // know yet that it has won the election.
        boolean leads =
            report.hasLeaderInfo()
                ? report.leaderId() == leaderId && report.term() == term
                : !isMissing(); // it hides its status, so rely on the other members' reports
        return leads ? List.of(voter) : List.of();
      }
    }
    boolean isKnown = term == 0 || (leaderId != 0 && !isMissing() && !isHandover);
    return isKnown ? connectedVoters : List.of();
  }
}
