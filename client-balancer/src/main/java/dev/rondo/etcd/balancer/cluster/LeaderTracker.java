package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.balancer.probe.MemberReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leader of the cluster from the reports of its members. Used in gRPC's synchronization
 * context, except for {@link #term}, {@link #leaderId}, {@link #isNewTerm} and {@link #successor}.
 */
public final class LeaderTracker {
  private volatile long term;
  private volatile long leaderId; // 0 while no member has reported a leader in this term
  private boolean isLost; // the leader was disconnected from this client
  private boolean isQuorumConfirmed; // a quorum has responded since, so the leader is alive
  private boolean mayBeRestarted; // a member was disconnected, or had news, since the last reset
  private boolean mayBeRestored; // from a backup, which may reset the term
  private volatile long probedTerm; // written by many threads; a race only costs a probe

  /** Returns a tracker with the same term and leader, for a channel that is not connected yet. */
  LeaderTracker successor() {
    LeaderTracker next = new LeaderTracker();
    next.term = term;
    next.leaderId = leaderId;
    next.termUnconfirmed();
    return next;
  }

  /**
   * Returns whether a response shows a term that no member has reported. True only once per term,
   * because some servers, such as proxies, never report it.
   */
  public boolean isNewTerm(long seen) {
    if (seen <= term || seen <= probedTerm) {
      return false;
    }
    probedTerm = seen;
    return true;
  }

  /** Returns the latest term that a member has reported. */
  public long term() {
    return term;
  }

  /** Returns the ID of the leader; 0 if there is none or it is unknown. */
  public long leaderId() {
    return leaderId;
  }

  /**
   * Updates the leader from the report of a member. Returns whether the term or the leader has
   * changed.
   */
  boolean reportReceived(MemberReport report) {
    boolean namesLostLeader = isLost && report.term() == term && report.leaderId() == leaderId;
    if ((mayBeRestored && report.term() <= term && !namesLostLeader)
        || (mayBeRestarted && namesSecondLeader(report))) {
      mayBeRestarted = false; // or members that keep disagreeing would be probed without a pause
      reset();
    }
    mayBeRestored = false;
    if (report.term() < term || (report.term() == term && leaderId != 0)) {
      return false;
    }
    boolean isNews = report.term() > term || report.leaderId() != leaderId;
    term = report.term();
    leaderId = report.leaderId();
    isLost = isLost && !isNews;
    isQuorumConfirmed = isQuorumConfirmed && !isNews;
    return isNews;
  }

  /** A term has one leader, unless the cluster has gone back to a backup. */
  private boolean namesSecondLeader(MemberReport report) {
    return report.term() == term
        && leaderId != 0
        && report.leaderId() != 0
        && report.leaderId() != leaderId;
  }

  /** Handles a member whose report has changed. A proxy may have hidden its restart. */
  void memberChanged() {
    mayBeRestarted = true;
  }

  /** Handles the disconnect of a member. */
  void memberDisconnected(@Nullable MemberReport member) {
    mayBeRestarted = true;
    if (member != null && isLeader(member)) {
      isLost = true;
      isQuorumConfirmed = false;
    }
  }

  /** Returns whether this member is the leader. Proxies report neither themselves nor a leader. */
  boolean isLeader(MemberReport member) {
    return leaderId != 0 && member.memberId() == leaderId;
  }

  /**
   * Handles that no connected member has reported the latest term. All may have been restarted from
   * a backup, even if this client has never been without a connection.
   */
  void termUnconfirmed() {
    mayBeRestored = true;
    probedTerm = 0;
  }

  /** Forgets the term and the leader, because the cluster has changed or no longer reports them. */
  void reset() {
    probedTerm = 0;
    term = 0;
    leaderId = 0;
    isLost = false;
    isQuorumConfirmed = false;
  }

  /**
   * Records that a quorum responded through another member: the leader is alive, but this client
   * cannot reach it.
   */
  void quorumConfirmed() {
    isQuorumConfirmed = true;
  }

  /** Returns whether members have reported that they see no leader. */
  boolean isUnknown() {
    return term != 0 && leaderId == 0;
  }

  /** Returns whether the leader was disconnected and may be down. */
  public boolean isMissing() {
    return isLost && !isQuorumConfirmed;
  }

  /**
   * Returns the members for requests that should go to the leader: only the leader; none while the
   * leader is unknown; or all, if the leader is alive but not connected, or if no member reports a
   * leader.
   */
  public List<ConnectedMember> leaderTargets(List<ConnectedMember> connectedVoters) {
    for (ConnectedMember voter : connectedVoters) {
      MemberReport report = voter.report();
      if (report != null && isLeader(report)) {
        // it may have restarted, or may not know yet that it won the election
        boolean leads =
            report.hasLeaderInfo()
                ? report.leaderId() == leaderId && report.term() == term
                : !isMissing(); // then rely on the reports of the others
        return leads ? List.of(voter) : List.of();
      }
    }
    boolean isKnown = term == 0 || (leaderId != 0 && !isMissing());
    return isKnown ? connectedVoters : List.of();
  }
}
