package dev.rondo.etcd.balancer.routing;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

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
 * @param holds why writes have to wait; empty if they do not
 */
public record PickTargets(
    List<EndpointConnection> leader,
    List<EndpointConnection> quorum,
    List<EndpointConnection> voters,
    List<EndpointConnection> readers,
    List<EndpointConnection> all,
    List<EndpointConnection> stalled,
    Set<WriteHold> holds) {
  /** No targets at all, so that every call waits. */
  public static final PickTargets NONE =
      new PickTargets(List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), Set.of());

  public PickTargets {
    leader = List.copyOf(leader);
    quorum = List.copyOf(quorum);
    voters = List.copyOf(voters);
    readers = List.copyOf(readers);
    all = List.copyOf(all);
    stalled = List.copyOf(stalled);
    holds = Set.copyOf(holds);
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
    boolean needsLeader =
        switch (policy) {
          case ROUND_ROBIN, LEAST_BUSY -> isHandover;
          case LEADER_FOR_WRITES, QUICKEST, LEADER_FIRST -> true;
        };
    List<EndpointConnection> writers = voters.isEmpty() ? readers : needsLeader ? leaders : voters;
    List<EndpointConnection> stalled =
        all.stream().filter(each -> each.health().wants(WantedAction.HOLD_WRITES)).toList();
    Set<WriteHold> holds = whyWritesWait(writers, voters, stalled, isHandover);
    List<EndpointConnection> leader =
        holds.contains(WriteHold.NO_QUORUM) ? List.of() : usable(writers);
    boolean readsAtLeader =
        policy == PickPolicy.LEADER_FIRST && !isHandover && !isUnfitForReads(leaders);
    return new PickTargets(
        leader, readsAtLeader ? leader : voting, voting, readers, all, stalled, holds);
  }

  /**
   * Returns all reasons why new writes have to wait.
   *
   * @param writers the connections that the pick policy allows for writes
   */
  private static Set<WriteHold> whyWritesWait(
      List<EndpointConnection> writers,
      List<EndpointConnection> voters,
      List<EndpointConnection> stalled,
      boolean isHandover) {
    Set<WriteHold> reasons = EnumSet.noneOf(WriteHold.class);
    if (usable(writers).isEmpty() && !usable(voters).isEmpty()) {
      reasons.add(isHandover ? WriteHold.HANDOVER : WriteHold.NO_LEADER);
    }
    if (writers.size() == 1
        && voters.size() > 1
        && RoutingRules.holdsWritesBack(verdict(writers.get(0)))) {
      reasons.add(WriteHold.NO_QUORUM);
    }
    if (!stalled.isEmpty()) {
      reasons.add(WriteHold.UNANSWERED_PROBE);
    }
    return reasons;
  }

  /** Returns whether voting members are available, but writes have to wait for a leader. */
  public boolean awaitsLeader() {
    return holds.stream().anyMatch(WriteHold::isAboutLeader);
  }

  /** Returns the members that are not corrupt, or all members if each one is. */
  private static List<EndpointConnection> preferIntact(List<EndpointConnection> connections) {
    return EndpointPicker.prefer(connections, each -> verdict(each) != MemberVerdict.CORRUPT);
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
