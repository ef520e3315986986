package dev.rondo.etcd.balancer.routing;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import java.util.List;

/**
 * The connections that each kind of request may use, according to the pick policy and the members'
 * verdicts. A {@code CORRUPT} member gets reads and streams only if no other member is connected.
 * It may get writes, because it may be the leader.
 *
 * @param leader the connections for writes; empty while writes have to wait for a leader
 * @param quorum the connections for linearizable reads; empty while these reads have to wait for a
 *     leader
 * @param voters the connections for streams, and for other requests that need a voting member
 * @param readers the connections for requests that every member serves locally, even a learner
 * @param all the connections for requests that are pinned to one endpoint or member
 * @param stalled the connections that have stopped answering, and therefore get no plain writes
 */
public record PickTargets(
    List<EndpointConnection> leader,
    List<EndpointConnection> quorum,
    List<EndpointConnection> voters,
    List<EndpointConnection> readers,
    List<EndpointConnection> all,
    List<EndpointConnection> stalled) {
  /** No targets at all, so that every call waits. */
  public static final PickTargets NONE =
      new PickTargets(List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

  public PickTargets {
    leader = List.copyOf(leader);
    quorum = List.copyOf(quorum);
    voters = List.copyOf(voters);
    readers = List.copyOf(readers);
    all = List.copyOf(all);
    stalled = List.copyOf(stalled);
  }

  /**
   * Computes the targets from the pick policy and the members' current verdicts.
   *
   * @param connected the connections to all members, including learners
   * @param voters the connections to voting members
   * @param leaders the connections for requests that should go to the leader: only the leader's,
   *     those of voting members that can forward to the leader, or none if such requests must wait
   * @param isHandover whether the leader is shutting down and about to transfer its leadership.
   *     Writes then wait for the new leader under every policy, but reads do not
   */
  public static PickTargets of(
      PickPolicy policy,
      List<EndpointConnection> connected,
      List<EndpointConnection> voters,
      List<EndpointConnection> leaders,
      boolean isHandover) {
    List<EndpointConnection> all = usable(connected);
    List<EndpointConnection> readers = usable(preferIntact(connected));
    // If only learners are connected, use them: they reject the calls with a clear error.
    List<EndpointConnection> voting = voters.isEmpty() ? readers : usable(preferIntact(voters));
    List<EndpointConnection> leader = voters.isEmpty() ? readers : forWrites(leaders, voters);
    List<EndpointConnection> anyVoter = voters.isEmpty() ? readers : usable(voters);
    List<EndpointConnection> writers =
        switch (policy) {
          case ROUND_ROBIN, LEAST_BUSY -> isHandover ? leader : anyVoter;
          case LEADER_FOR_WRITES, QUICKEST, LEADER_FIRST -> leader;
        };
    boolean readsAtLeader =
        policy == PickPolicy.LEADER_FIRST && !isHandover && !isUnfitForReads(leaders);
    List<EndpointConnection> stalled =
        all.stream().filter(each -> each.health().wants(WantedAction.HOLD_WRITES)).toList();
    return new PickTargets(writers, readsAtLeader ? leader : voting, voting, readers, all, stalled);
  }

  /** Returns the members that are not corrupt, or all members if each one is. */
  private static List<EndpointConnection> preferIntact(List<EndpointConnection> connections) {
    return EndpointPicker.prefer(connections, each -> verdict(each) != MemberVerdict.CORRUPT);
  }

  private static List<EndpointConnection> forWrites(
      List<EndpointConnection> leaders, List<EndpointConnection> voters) {
    boolean isLeaderAlone = leaders.size() == 1 && voters.size() > 1;
    return isLeaderAlone && RoutingRules.holdsWritesBack(verdict(leaders.get(0)))
        ? List.of()
        : usable(leaders);
  }

  /**
   * Returns whether, with the policy {@code LEADER_FIRST}, linearizable reads should go to all
   * voting members instead of the leader. Followers can serve these reads in place of a lagging or
   * corrupt leader. They cannot do so for a silent leader, because they have to check with the
   * leader first.
   */
  private static boolean isUnfitForReads(List<EndpointConnection> leaders) {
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
      case ANY -> readers;
    };
  }

  /** Returns the verdicts of the members that can serve an attempt. */
  public List<MemberVerdict> verdicts(RequiredMember requiredMember) {
    return of(requiredMember).stream().map(PickTargets::verdict).toList();
  }
}
