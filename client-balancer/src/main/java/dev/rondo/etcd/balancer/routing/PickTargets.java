package dev.rondo.etcd.balancer.routing;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import java.util.List;

/**
 * The connected endpoints, by purpose.
 *
 * @param leader for writes; empty while these wait for a leader
 * @param quorum for linearizable reads; empty while these wait for a leader
 * @param voters for streams
 * @param all for requests that every member serves alone
 */
public record PickTargets(
    List<EndpointConnection> leader,
    List<EndpointConnection> quorum,
    List<EndpointConnection> voters,
    List<EndpointConnection> all) {
  /** The targets while all calls wait. */
  public static final PickTargets NONE =
      new PickTargets(List.of(), List.of(), List.of(), List.of());

  public PickTargets {
    leader = List.copyOf(leader);
    quorum = List.copyOf(quorum);
    voters = List.copyOf(voters);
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
    // if there are only learners, use them: they refuse the calls with a clear error
    List<EndpointConnection> voting = voters.isEmpty() ? all : usable(voters);
    List<EndpointConnection> leader = voters.isEmpty() ? all : forWrites(leaders, voters);
    return switch (policy) {
      case ROUND_ROBIN, LEAST_BUSY -> new PickTargets(voting, voting, voting, all);
      case LEADER_FOR_WRITES, QUICKEST -> new PickTargets(leader, voting, voting, all);
      case LEADER_FIRST ->
          new PickTargets(leader, isAnyOvertaken(leaders) ? voting : leader, voting, all);
    };
  }

  private static List<EndpointConnection> forWrites(
      List<EndpointConnection> leaders, List<EndpointConnection> voters) {
    boolean isLeaderAlone = leaders.size() == 1 && voters.size() > 1;
    return isLeaderAlone && RoutingRules.holdsWritesBack(verdict(leaders.get(0)))
        ? List.of()
        : usable(leaders);
  }

  /**
   * Followers can serve reads without a leader that is behind, but not without one that is silent.
   */
  private static boolean isAnyOvertaken(List<EndpointConnection> leaders) {
    return usable(leaders).stream().anyMatch(each -> RoutingRules.isOvertaken(verdict(each)));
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
      case ANY -> all;
    };
  }

  /** Returns the verdicts about the members that can serve an attempt. */
  public List<MemberVerdict> verdicts(RequiredMember requiredMember) {
    return of(requiredMember).stream().map(PickTargets::verdict).toList();
  }
}
