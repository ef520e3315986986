package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.internal.StatusAlarms;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The member list, together with the status of each member that has responded to a status request.
 * A {@link MembershipChange} uses this view of the cluster to decide whether its next step is safe.
 *
 * @param responses the statuses by member ID; has no entry for a member that is down or that this
 *     client cannot reach
 */
record MemberStatuses(List<Member> members, Map<MemberId, MemberStatus> responses) {
  /** Returns the status that {@code member} has reported, or empty if it has not responded. */
  Optional<MemberStatus> of(Member member) {
    return Optional.ofNullable(responses.get(member.id()));
  }

  /**
   * Returns the leader according to the responses with the highest Raft term, or {@link
   * MemberId#NONE} if none of those responses reports a leader.
   */
  MemberId leader() {
    return responses.values().stream()
        .max(
            Comparator.comparingLong(MemberStatus::raftTerm)
                .thenComparing(status -> !status.leader().isNone()))
        .map(MemberStatus::leader)
        .orElse(MemberId.NONE);
  }

  boolean hasLeaderResponded() {
    return responses.containsKey(leader());
  }

  /** Returns the highest committed Raft log index that any member has reported. */
  long committedIndex() {
    return responses.values().stream().mapToLong(MemberStatus::raftIndex).max().orElse(0);
  }

  /**
   * Returns a copy without the responses of members that have no leader. Those members may be
   * partitioned from the cluster, so their status may be stale.
   */
  MemberStatuses withLeader() {
    Map<MemberId, MemberStatus> led = new HashMap<>(responses);
    led.values().removeIf(status -> status.leader().isNone());
    return new MemberStatuses(members, led);
  }

  /** Returns the members for which etcd has raised a {@code CORRUPT} alarm. */
  List<MemberId> membersWithCorruptAlarm() {
    return responses.values().stream()
        .map(status -> StatusAlarms.of(status.errors()))
        .flatMap(alarms -> StatusAlarms.membersWithCorruptAlarm(alarms).stream())
        .distinct()
        .toList();
  }

  /** Returns the etcd versions of the members that have responded. */
  List<String> versions() {
    return responses.values().stream().map(MemberStatus::version).sorted().toList();
  }

  /**
   * Checks that the cluster would still have a quorum after a membership change.
   *
   * @param willVote selects the members that will be voters after the change
   * @throws dev.rondo.etcd.api.EtcdException with {@code UNHEALTHY} unless a majority of those
   *     members have responded
   */
  void requireQuorum(String operation, Predicate<Member> willVote) {
    List<Member> voters = members.stream().filter(willVote).toList();
    List<Member> silent = voters.stream().filter(voter -> of(voter).isEmpty()).toList();
    int quorum = voters.size() / 2 + 1;
    if (voters.size() - silent.size() < quorum) {
      throw MembershipErrors.of(
          Code.UNHEALTHY,
          operation,
          "the cluster would lose its quorum, which is "
              + quorum
              + " of "
              + voters.size()
              + " members, because there is no response from "
              + silent.stream().map(MembershipErrors::name).collect(Collectors.joining(", "))
              + ". Check that all members are running and reachable from this client");
    }
  }
}
