package dev.rondo.etcd.balancer.pick;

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

  /** Returns the connections to members that can serve an attempt. */
  public List<EndpointConnection> of(RequiredMember requiredMember) {
    return switch (requiredMember) {
      case LEADER -> leader;
      case QUORUM -> quorum;
      case VOTERS -> voters;
      case ANY -> all;
    };
  }
}
