package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a member has reported about itself and its cluster.
 *
 * @param clusterId the ID of its cluster; 0 if not reported
 * @param memberId its own ID; 0 if not reported
 * @param term its Raft term; 0 if it reported neither the term nor the leader
 * @param leaderId the ID of the leader in this term; 0 if the member sees none
 * @param isLearner whether it is a learner, which has no vote
 * @param version its version of etcd; empty if not reported
 */
public record MemberReport(
    long clusterId, long memberId, long term, long leaderId, boolean isLearner, String version) {
  private static final Pattern RENEWS_WHEN_DEPOSED =
      Pattern.compile("3\\.([0-3]\\.\\d+|4\\.([12]?\\d|30)|5\\.(\\d|1[0-2]))(\\D.*)?");

  /** The report of a learner that reveals nothing else without permission. */
  static final MemberReport OF_LEARNER = new MemberReport(0, 0, 0, 0, true);

  /** Creates a report without a version. */
  public MemberReport(long clusterId, long memberId, long term, long leaderId, boolean isLearner) {
    this(clusterId, memberId, term, leaderId, isLearner, "");
  }

  static MemberReport of(StatusResponse status) {
    return new MemberReport(
        status.getHeader().getClusterId(),
        status.getHeader().getMemberId(),
        status.getRaftTerm(),
        status.getLeader(),
        status.getIsLearner(),
        status.getVersion());
  }

  /** Returns the report of a voter that reveals only its identity without permission. */
  static MemberReport of(ResponseHeader header) {
    return new MemberReport(header.getClusterId(), header.getMemberId(), 0, 0, false);
  }

  /** Returns the part of this report that holds for whichever member gets the next request. */
  public MemberReport ofAnyMember() {
    return new MemberReport(clusterId, 0, term, leaderId, false, version);
  }

  /**
   * Returns whether the member may go on confirming renewals of leases after it was deposed, as
   * etcd does before 3.4.31 and 3.5.13.
   */
  public boolean mayRenewWhenDeposed() {
    return RENEWS_WHEN_DEPOSED.matcher(version).matches();
  }

  /**
   * Returns whether the same member has reported a higher term before, as only a restore allows.
   */
  public boolean hasGoneBackFrom(@Nullable MemberReport earlier) {
    return earlier != null
        && memberId != 0
        && memberId == earlier.memberId
        && hasLeaderInfo()
        && term < earlier.term;
  }

  /** Returns whether the member has reported its leader, or that it sees none. */
  public boolean hasLeaderInfo() {
    return term != 0;
  }
}
