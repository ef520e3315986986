package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.cluster.ConnectedMember;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.ReachedMember;
import dev.rondo.etcd.balancer.health.MemberHealth;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The status of an {@link EndpointConnector}, as one value for readers on other threads.
 *
 * @param lastFailure since the last successful attempt
 * @param description that of {@code lastFailure}
 * @param members those that serve, the oldest connection first
 */
public record ConnectorStatus(
    Endpoint endpoint,
    State state,
    Instant since,
    Optional<ConnectFailure> lastFailure,
    Optional<EndpointFailure> description,
    List<ConnectedMember> members) {
  /** Returns what users see of the endpoint, while the member with this ID leads. */
  public EndpointStatus describe(long leader) {
    Optional<ConnectedMember> first = members.stream().findFirst();
    Optional<ReachedMember> named = first.flatMap(member -> member.status(leader));
    Optional<MemberHealth> health = first.map(member -> member.connection().health());
    MemberVerdict verdict = health.map(MemberHealth::verdict).orElse(MemberVerdict.NOT_CONNECTED);
    return new EndpointStatus(
        endpoint,
        state,
        since,
        description,
        members.stream().mapToInt(member -> member.connection().inFlight()).sum(),
        named.map(ReachedMember::id),
        first.filter(member -> !member.isVoter()).isPresent(),
        named.filter(ReachedMember::isLeader).isPresent(),
        health.flatMap(MemberHealth::slowBy),
        verdict,
        health
            .map(known -> known.reason(verdict))
            .or(() -> description.map(EndpointFailure::reason))
            .orElse("still connecting"),
        members.stream().flatMap(member -> member.status(leader).stream()).toList(),
        health.filter(MemberHealth::isBalancer).isPresent());
  }
}
