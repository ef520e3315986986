package dev.rondo.etcd.balancer.routing;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import java.util.List;

/**
 * The connected endpoints, by purpose. A corrupt member gets reads and streams only if no other
 * member is connected. It may get writes, which etcd rejects on every member during the alarm.
 *
 * @param leader for writes; empty while these wait for a leader
 * @param quorum for linearizable reads; empty while these wait for a leader
 * @param voters for streams
 * @param readers for requests that every member serves alone
 * @param all for requests that are pinned to one member
 */
public record PickTargets(
    List<EndpointConnection> leader,
    List<EndpointConnection> quorum,
    List<EndpointConnection> voters,
    List<EndpointConnection> readers,
    List<EndpointConnection> all) {
  /** The targets while all calls wait. */
  public static final PickTargets NONE =
      new PickTargets(List.of(), List.of(), List.of(), List.of(), List.of());

  public PickTargets {
    leader = List.copyOf(leader);
    quorum = List.copyOf(quorum);
    voters = List.copyOf(voters);
    readers = List.copyOf(readers);
    all = List.copyOf(all);
  }

  /**
   * Returns the targets by a policy and by the verdicts about the members.
   *
   * @param leaders the voters that may be the leader, or forward to it
   */
  public static PickTargets of(
      PickPolicy policy,
      List<EndpointConnection> connected,
      List<EndpointConnection> voters,
      List<EndpointConnection> leaders) {
    List<EndpointConnection> all = usable(connected);
    List<EndpointConnection> readers = usable(preferIntact(connected));
    // if there are only learners, use them: they refuse the calls with a clear error
    List<EndpointConnection> voting = voters.isEmpty() ? readers : usable(preferIntact(voters));
    List<EndpointConnection> leader = voters.isEmpty() ? readers : forWrites(leaders, voters);
    List<EndpointConnection> anyVoter = voters.isEmpty() ? readers : usable(voters);
    return switch (policy) {
      case ROUND_ROBIN, LEAST_BUSY -> new PickTargets(anyVoter, voting, voting, readers, all);
      case LEADER_FOR_WRITES, QUICKEST -> new PickTargets(leader, voting, voting, readers, all);
      case LEADER_FIRST ->
          new PickTargets(leader, isUnfitForReads(leaders) ? voting : leader, voting, readers, all);
    };
  }

  /** Returns the members without a {@code CORRUPT} alarm, or all members if each has one. */
  private static List<EndpointConnection> preferIntact(List<EndpointConnection> connections) {
    return EndpointPicker.prefer(connections, each -> !each.health().isCorrupt());
  }

  private static List<EndpointConnection> forWrites(
      List<EndpointConnection> leaders, List<EndpointConnection> voters) {
    boolean isLeaderAlone = leaders.size() == 1 && voters.size() > 1;
    return isLeaderAlone && RoutingRules.holdsWritesBack(verdict(leaders.get(0)))
        ? List.of()
        : usable(leaders);
  }

  /**
   * Followers can serve reads in place of a leader that is behind or corrupt, but not of a leader
   * that is silent.
   */
  private static boolean isUnfitForReads(List<EndpointConnection> leaders) {
    return usable(leaders).stream()
        .anyMatch(each -> RoutingRules.isOvertaken(verdict(each)) || each.health().isCorrupt());
  }

  private static List<EndpointConnection> usable(List<EndpointConnection> connections) {
    return connections.stream().filter(each -> RoutingRules.mayStart(verdict(each))).toList();
  }

  private static MemberVerdict verdict(EndpointConnection connection) {
    return connection.health().verdict();
  }

  /** Returns the connections to members that can serve an attempt. */
  public List<EndpointConnection> of(RequiredMember requiredMember) {
    return switch (requiredMember) {
      case LEADER -> leader;
      case QUORUM -> quorum;
      case VOTERS -> voters;
      case ANY -> readers;
    };
  }

  /** Returns the verdicts about the members that can serve an attempt. */
  public List<MemberVerdict> verdicts(RequiredMember requiredMember) {
    return of(requiredMember).stream().map(PickTargets::verdict).toList();
  }
}
