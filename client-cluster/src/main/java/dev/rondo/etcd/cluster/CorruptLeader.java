package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.AlarmRequest.AlarmAction;
import dev.rondo.etcd.wire.AlarmResponse;
import dev.rondo.etcd.wire.AlarmType;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a replacement from copying damaged data. A new member gets its data from the leader. */
final class CorruptLeader {
  private static final Logger log = LoggerFactory.getLogger(ClusterClient.class);

  private CorruptLeader() {}

  /**
   * Moves the leadership away from the member that is being replaced, if etcd has raised a {@code
   * CORRUPT} alarm. The alarm need not name that member, because a corrupt leader accuses others.
   */
  static void deposeIfLeaving(
      Member leaving, List<Member> members, Calls calls, MemberConnection connection) {
    List<MemberId> accused = accusedMembers(calls);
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
        .filter(member -> !accused.contains(member.id()))
        .findFirst()
        .ifPresentOrElse(
            successor ->
                MaintenanceClient.over(connection.including(members)).moveLeader(successor.id()),
            () ->
                log.warn(
                    "the new member will copy the data of {} during a CORRUPT alarm, because no"
                        + " other voter without an alarm responds. If that data is damaged, remove"
                        + " the new member, move the leadership, and repeat the replacement",
                    leaving.name()));
  }

  /**
   * Asks etcd for the members with a {@code CORRUPT} alarm. The alarms that the connection knows
   * are not enough, because a new or idle client may not have seen an alarm yet.
   */
  private static List<MemberId> accusedMembers(Calls calls) {
    AlarmRequest list = AlarmRequest.newBuilder().setAction(AlarmAction.GET).build();
    return Blocking.await(
            calls.call(Rpcs.Maintenance.ALARM_LIST, list, AlarmResponse::getAlarmsList))
        .stream()
        .filter(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
        .map(alarm -> MemberId.of(alarm.getMemberID()))
        .toList();
  }
}
