package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.ResponseHeader;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The status of one etcd member, as that member itself reports it. See {@link
 * MaintenanceClient#status}. Immutable.
 *
 * @param header the response header, which contains the member's ID and current revision
 * @param version the etcd version that the member runs
 * @param dbSize the size of the member's database file in bytes, including free pages
 * @param dbSizeInUse the number of bytes in the database file that hold data. {@link
 *     MaintenanceClient#defragment} frees the rest.
 * @param leader the ID of the leader according to this member, or {@link MemberId#NONE} if the
 *     member has no leader
 * @param raftIndex the index of the last Raft log entry that the member knows to be committed
 * @param raftTerm the member's current Raft term
 * @param raftAppliedIndex the index of the last Raft log entry that the member has applied
 * @param errors etcd's descriptions of current problems, such as active alarms or a missing leader;
 *     empty if there are none
 * @param isLearner whether the member is a learner, which replicates the data but does not vote
 * @param storageVersion the version of the member's storage format; empty before etcd 3.6
 * @param dbSizeQuota the database size in bytes at which the member raises {@link
 *     AlarmType#NOSPACE}; empty before etcd 3.6
 * @param downgradeTarget the etcd version to which the cluster is being downgraded; empty if no
 *     downgrade is in progress, and always empty before etcd 3.6
 */
public record MemberStatus(
    ResponseHeader header,
    String version,
    long dbSize,
    long dbSizeInUse,
    MemberId leader,
    long raftIndex,
    long raftTerm,
    long raftAppliedIndex,
    List<String> errors,
    boolean isLearner,
    Optional<String> storageVersion,
    OptionalLong dbSizeQuota,
    Optional<String> downgradeTarget) {
  /** Creates a status with an immutable copy of {@code errors}. */
  public MemberStatus {
    errors = List.copyOf(errors);
  }

  /** Returns whether this member considers itself the leader. */
  public boolean isLeader() {
    return !leader.isNone() && leader.equals(header.memberId());
  }
}
