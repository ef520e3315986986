package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.StatusAlarms;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.StatusResponse;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a member has reported about itself and its cluster. A partial report contains only the
 * member's identity, because the client could not read the member's status.
 *
 * @param clusterId the cluster ID; 0 if not reported
 * @param memberId the member's own ID; 0 if not reported
 * @param term the member's Raft term; 0 in a partial report, which has no leader either
 * @param leaderId the ID of the leader in this term; 0 if the member has no leader
 * @param isLearner whether the member is a learner, which does not vote
 * @param version the member's etcd version; empty if not reported
 * @param clusterVersion a version that no member of the cluster is older than, such as {@code
 *     3.7.0}; empty if unknown. This is the member's storage version, which follows the version of
 *     the oldest member, and is lowered before a downgrade
 * @param alarms the alarms of the whole cluster; empty in a partial report
 */
public record MemberReport(
    long clusterId,
    long memberId,
    long term,
    long leaderId,
    boolean isLearner,
    String version,
    String clusterVersion,
    List<AlarmMember> alarms) {
  private static final Pattern RENEWS_WHEN_DEPOSED =
      Pattern.compile("3\\.([0-3]\\.\\d+|4\\.([12]?\\d|30)|5\\.(\\d|1[0-2]))(\\D.*)?");

  /**
   * Returns a full report for a status response, a partial report for a response that only
   * identifies the member, and null for a response that reveals nothing.
   */
  static @Nullable MemberReport of(ProbeResponse<?> response) {
    long clusterId = response.header().getClusterId();
    long memberId = response.header().getMemberId();
    if (response.message() instanceof StatusResponse status) {
      return new MemberReport(
          clusterId,
          memberId,
          status.getRaftTerm(),
          status.getLeader(),
          status.getIsLearner(),
          status.getVersion(),
          status.getStorageVersion(),
          StatusAlarms.of(status.getErrorsList()));
    }
    boolean isLearner = response.code() == Code.NOT_SUPPORTED_FOR_LEARNER;
    return response.message() != null || isLearner
        ? new MemberReport(clusterId, memberId, 0, 0, isLearner, "", "", List.of())
        : null;
  }

  /**
   * Returns this report without the member ID and the learner flag. The rest also holds behind an
   * L7 load balancer, where the next request may reach any member.
   */
  MemberReport ofAnyMember() {
    return new MemberReport(clusterId, 0, term, leaderId, false, version, clusterVersion, alarms);
  }

  /**
   * Returns whether the member may continue to confirm lease renewals after it has lost the
   * leadership. etcd versions before 3.4.31 and 3.5.13 have this bug.
   */
  public boolean mayRenewWhenDeposed() {
    return RENEWS_WHEN_DEPOSED.matcher(version).matches();
  }

  /**
   * Returns whether {@code earlier} is from the same member and has a higher Raft term. A member's
   * term only goes back when etcd is restored from a backup.
   */
  boolean hasGoneBackFrom(@Nullable MemberReport earlier) {
    return earlier != null
        && memberId != 0
        && memberId == earlier.memberId
        && hasLeaderInfo()
        && term < earlier.term;
  }

  /** Returns whether this is a full report, which says who the leader is or that there is none. */
  public boolean hasLeaderInfo() {
    return term != 0;
  }
}
