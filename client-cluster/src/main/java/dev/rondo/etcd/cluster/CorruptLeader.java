package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmType;
import java.util.Comparator;
import java.util.List;

/** Keeps a replacement from copying damaged data. A new member gets its data from the leader. */
final class CorruptLeader {
  private CorruptLeader() {}

  /**
   * Moves the leadership away from the member that is being replaced, if etcd has raised a {@code
   * CORRUPT} alarm. The alarm need not name that member, because a corrupt leader accuses others.
   */
  static void deposeIfLeaving(
      Member leaving, List<Member> members, List<AlarmMember> alarms, MemberConnection connection) {
    List<MemberId> accused =
        alarms.stream()
            .filter(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
            .map(alarm -> MemberId.of(alarm.getMemberID()))
            .toList();
    if (accused.isEmpty()) {
      return;
    }
    MemberStatuses statuses = connection.statuses(members);
    if (!statuses.leader().equals(leaving.id())) {
      return;
    }
    members.stream()
        .filter(member -> !member.isLearner() && !member.equals(leaving))
        .filter(member -> statuses.of(member).isPresent())
        .min(Comparator.comparing(member -> accused.contains(member.id())))
        .ifPresent(
            successor ->
                MaintenanceClient.over(connection.including(members)).moveLeader(successor.id()));
  }
}
