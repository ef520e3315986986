package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.alarm.StatusAlarms;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.StatusRequest;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a replacement from copying damaged data. A new member gets its data from the leader. */
final class CorruptLeader implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClusterClient.class);

  private final Calls client;
  private final MemberConnection connection;

  /**
   * Creates a check.
   *
   * @param client the calls of the client's own connection
   * @param connection is used by this check only. The later steps open their connection after
   *     {@link MemberAdded}, because the listener may change the client's endpoints or
   *     certificates.
   */
  CorruptLeader(Calls client, MemberConnection connection) {
    this.client = client;
    this.connection = connection;
  }

  /**
   * Moves the leadership away from the member that is being replaced, if etcd has raised a {@code
   * CORRUPT} alarm. The alarm need not name that member, because a corrupt leader accuses others.
   * Fails if the leader is unknown, or if the cluster has other voters but none can safely take
   * over.
   */
  void deposeIfLeaving(Member leaving, List<Member> members) {
    if (mayHaveAlarm()) {
      checkAndDepose(leaving, members);
      // A failed check keeps its connection, so that a slow login can finish before the retry.
      connection.close();
    }
  }

  /**
   * Asks one member over the client's own connection, so that a cluster without an alarm needs no
   * further connection. The known alarms are not enough, because a new or idle client may not have
   * seen an alarm yet.
   */
  private boolean mayHaveAlarm() {
    if (hasCorruptAlarm(client.knownAlarms())) {
      return true;
    }
    try {
      return Blocking.await(
          client.call(
              Rpcs.Maintenance.STATUS,
              StatusRequest.getDefaultInstance(),
              // A member without a leader may have missed the alarm.
              status ->
                  status.getLeader() == 0
                      || hasCorruptAlarm(StatusAlarms.of(status.getErrorsList()))));
    } catch (EtcdException e) {
      Code.Category category = e.code().category();
      if (category == Code.Category.RETRY_LATER || category == Code.Category.CANCELLED) {
        throw e;
      }
      // Either a proxy hides the status, or the user lacks the role root. In the second case,
      // adding the member fails too, with an error that names the role.
      log.debug("cannot check for a CORRUPT alarm before the replacement", e);
      return false;
    }
  }

  private static boolean hasCorruptAlarm(List<AlarmMember> alarms) {
    return !StatusAlarms.accusedMembers(alarms).isEmpty();
  }

  private void checkAndDepose(Member leaving, List<Member> members) {
    MemberStatuses statuses = connection.statuses(members).withLeader();
    if (statuses.leader().isNone()) {
      throw Refusals.of(
          Code.NO_LEADER,
          MembershipChange.REPLACE,
          "cannot check for a CORRUPT alarm, because no responding member has a leader."
              + " Check that a majority of the members are running and can reach each other");
    }
    if (!statuses.leader().equals(leaving.id()) || statuses.accusedOfCorruption().isEmpty()) {
      return;
    }
    List<Member> otherVoters =
        members.stream().filter(member -> !member.isLearner() && !member.equals(leaving)).toList();
    if (otherVoters.isEmpty()) {
      log.warn(
          "the new member will copy the data of {} during a CORRUPT alarm, because the cluster has"
              + " no other voter. If that data is damaged, restore a backup",
          leaving.name());
      return;
    }
    Member successor = successor(leaving, otherVoters, statuses);
    MaintenanceClient.over(connection.including(members)).moveLeader(successor.id());
  }

  private static Member successor(
      Member leaving, List<Member> otherVoters, MemberStatuses statuses) {
    List<MemberId> accused = statuses.accusedOfCorruption();
    String risk =
        "the new member would copy the data of " + leaving.name() + " during a CORRUPT alarm";
    List<Member> unaccused =
        otherVoters.stream().filter(voter -> !accused.contains(voter.id())).toList();
    if (unaccused.isEmpty()) {
      throw Refusals.of(
          Code.CORRUPT,
          MembershipChange.REPLACE,
          risk
              + ", and all other voters have an alarm. Compare the members' hashes, move the"
              + " leadership to a member with intact data, and repeat the call. If the new"
              + " server has started already, first remove that member and delete its data");
    }
    return unaccused.stream()
        .filter(voter -> statuses.of(voter).isPresent())
        .findFirst()
        .orElseThrow(
            () ->
                Refusals.of(
                    Code.UNHEALTHY,
                    MembershipChange.REPLACE,
                    risk
                        + ", and no other voter without an alarm responds. Make a voter without an"
                        + " alarm reachable, so that it can take over the leadership"));
  }

  @Override
  public void close() {
    connection.close();
  }
}
