package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.internal.alarm.StatusAlarms;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A member list, with the status of each member that has responded.
 *
 * @param responses has no entry for a member that is down, or that this client cannot reach
 */
record MemberStatuses(List<Member> members, Map<MemberId, MemberStatus> responses) {
  /** Returns the status that the member itself has reported. */
  Optional<MemberStatus> of(Member member) {
    return Optional.ofNullable(responses.get(member.id()));
  }

  /** Returns the leader in the latest term that a member has reported. */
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

  /** Returns the last log entry that any member knows to be committed. */
  long committedIndex() {
    return responses.values().stream().mapToLong(MemberStatus::raftIndex).max().orElse(0);
  }

  /** Drops the responses of members without a leader, which may be partitioned from the cluster. */
  MemberStatuses withLeader() {
    Map<MemberId, MemberStatus> led = new HashMap<>(responses);
    led.values().removeIf(status -> status.leader().isNone());
    return new MemberStatuses(members, led);
  }

  /** Returns the members for which etcd has raised a {@code CORRUPT} alarm. */
  List<MemberId> accusedOfCorruption() {
    return responses.values().stream()
        .map(status -> StatusAlarms.of(status.errors()))
        .flatMap(alarms -> StatusAlarms.accusedMembers(alarms).stream())
        .distinct()
        .toList();
  }

  /** Returns the etcd versions of the members that have responded. */
  List<String> versions() {
    return responses.values().stream().map(MemberStatus::version).sorted().toList();
  }

  /** Fails if too few of the members that will vote after a change have responded. */
  void requireQuorum(String operation, Predicate<Member> willVote) {
    List<Member> voters = members.stream().filter(willVote).toList();
    List<Member> silent = voters.stream().filter(voter -> of(voter).isEmpty()).toList();
    int quorum = voters.size() / 2 + 1;
    if (voters.size() - silent.size() < quorum) {
      throw Refusals.of(
          Code.UNHEALTHY,
          operation,
          "the cluster would lose its quorum, which is "
              + quorum
              + " of "
              + voters.size()
              + " members, because there is no response from "
              + silent.stream().map(Refusals::name).collect(Collectors.joining(", "))
              + ". Check that all members are running and reachable from this client");
    }
  }
}
