package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.alarm.StatusAlarms;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.StatusResponse;
import java.util.List;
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
 * @param alarms the alarms of the whole cluster; reported together with the term
 */
public record MemberReport(
    long clusterId,
    long memberId,
    long term,
    long leaderId,
    boolean isLearner,
    String version,
    List<AlarmMember> alarms) {
  private static final Pattern RENEWS_WHEN_DEPOSED =
      Pattern.compile("3\\.([0-3]\\.\\d+|4\\.([12]?\\d|30)|5\\.(\\d|1[0-2]))(\\D.*)?");

  /** Returns what a response reveals: a status, or only who has sent it; null for nothing. */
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
          StatusAlarms.of(status.getErrorsList()));
    }
    boolean isLearner = response.code() == Code.NOT_SUPPORTED_FOR_LEARNER;
    return response.message() != null || isLearner
        ? new MemberReport(clusterId, memberId, 0, 0, isLearner, "", List.of())
        : null;
  }

  /** Returns the part of this report that holds for whichever member gets the next request. */
  public MemberReport ofAnyMember() {
    return new MemberReport(clusterId, 0, term, leaderId, false, version, alarms);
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
