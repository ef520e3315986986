package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StatusAlarms;
import dev.rondo.etcd.cluster.maintenance.MaintenanceClient;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.StatusRequest;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents {@link ClusterClient#replace} from copying corrupt data to the new member. A new member
 * gets its data from the leader. So if the member being replaced is the leader during a {@code
 * CORRUPT} alarm, this class moves the leadership to another member before the new member starts.
 */
final class CorruptLeaderCheck implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClusterClient.class);

  private final Calls client;
  private final MemberConnection connection;

  /**
   * Creates the check for one membership change.
   *
   * @param client sends calls over the application's own connection
   * @param connection a connection for this check alone. The later steps of the replacement do not
   *     share it, but open their own connection after the {@link MemberAdded} event, because the
   *     listener may change the client's endpoints or certificates when it handles that event.
   */
  CorruptLeaderCheck(Calls client, MemberConnection connection) {
    this.client = client;
    this.connection = connection;
  }

  /**
   * Moves the leadership to another voter if {@code leaving}, the member being replaced, is the
   * leader and etcd has raised a {@code CORRUPT} alarm for any member. An alarm for another member
   * counts too: the leader compares each member's data with its own, so a corrupt leader raises
   * alarms for healthy members.
   *
   * @throws EtcdException if there may be an alarm and the leader is unknown, or if the leadership
   *     has to move but no other voter responds and is free of alarms
   */
  void moveLeadershipIfNeeded(Member leaving, List<Member> members) {
    if (mayHaveAlarm()) {
      checkAndMoveLeadership(leaving, members);
      // Deliberately not in a finally block: if the check throws, the connection stays open, so
      // that a slow login can finish before the check is retried.
      connection.close();
    }
  }

  /**
   * Returns whether the cluster may have a {@code CORRUPT} alarm. This quick check asks one member
   * over the application's own connection, so that no separate connection is opened in the usual
   * case of no alarm. The alarms that the connection already knows are not enough to rule an alarm
   * out, because a new or idle client may not have seen the alarm yet.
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
      // The status is unavailable, either because a proxy does not pass it on or because the user
      // lacks the root role. Continue without the check. If the role is missing, adding the member
      // fails anyway, with an error that mentions the role.
      log.debug("cannot check for a CORRUPT alarm before the replacement", e);
      return false;
    }
  }

  private static boolean hasCorruptAlarm(List<AlarmMember> alarms) {
    return !StatusAlarms.membersWithCorruptAlarm(alarms).isEmpty();
  }

  private void checkAndMoveLeadership(Member leaving, List<Member> members) {
    MemberStatuses statuses = connection.statuses(members).withLeader();
    if (statuses.leader().isNone()) {
      throw MembershipErrors.of(
          Code.NO_LEADER,
          MembershipChange.REPLACE,
          "cannot check for a CORRUPT alarm, because no responding member has a leader."
              + " Check that a majority of the members are running and can reach each other");
    }
    if (!statuses.leader().equals(leaving.id()) || statuses.membersWithCorruptAlarm().isEmpty()) {
      return;
    }
    List<Member> otherVoters =
        members.stream().filter(member -> !member.isLearner() && !member.equals(leaving)).toList();
    if (otherVoters.isEmpty()) {
      throw MembershipErrors.of(
          Code.CORRUPT,
          MembershipChange.REPLACE,
          "the new member would copy the data of "
              + leaving.name()
              + " during a CORRUPT alarm, and the cluster has no other voter. Restore a backup. If"
              + " you know that the data is intact, disarm the alarm and repeat the call");
    }
    Member successor = successor(leaving, otherVoters, statuses);
    MaintenanceClient.over(connection.including(members)).moveLeader(successor.id());
  }

  private static Member successor(
      Member leaving, List<Member> otherVoters, MemberStatuses statuses) {
    List<MemberId> accused = statuses.membersWithCorruptAlarm();
    String risk =
        "the new member would copy the data of " + leaving.name() + " during a CORRUPT alarm";
    List<Member> unaccused =
        otherVoters.stream().filter(voter -> !accused.contains(voter.id())).toList();
    if (unaccused.isEmpty()) {
      throw MembershipErrors.of(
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
                MembershipErrors.of(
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
