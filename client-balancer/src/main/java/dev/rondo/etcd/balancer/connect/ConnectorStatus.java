package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.endpoint.ReachedMember;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.member.ConnectedMember;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of the status of an {@link EndpointConnector}, which any thread may read.
 *
 * @param since when the endpoint entered {@code state}
 * @param lastFailure the latest failure, or empty if there has been none since the last successful
 *     connection attempt
 * @param description {@code lastFailure} in the form that applications see
 * @param members the connected members, with the oldest connection first
 * @param dnsProblem says that DNS is slow or failing for the endpoint's host, if that is the case
 */
public record ConnectorStatus(
    Endpoint endpoint,
    State state,
    Instant since,
    Optional<ConnectFailure> lastFailure,
    Optional<EndpointFailure> description,
    List<ConnectedMember> members,
    Optional<String> dnsProblem) {
  /** Returns this status with a DNS problem, which is also added to the latest failure. */
  ConnectorStatus withDnsProblem(String problem) {
    return new ConnectorStatus(
        endpoint,
        state,
        since,
        lastFailure.map(why -> why.withNote(endpoint, problem)),
        description.map(
            why -> new EndpointFailure(why.code(), why.reason() + "; " + problem, why.cause())),
        members,
        Optional.of(problem));
  }

  /** Describes the latest failure, or the state if there is no failure. */
  public String reason() {
    return description
        .map(EndpointFailure::reason)
        .orElseGet(() -> withDnsNote(state == State.CONNECTED ? "connected" : "still connecting"));
  }

  private String withDnsNote(String text) {
    return dnsProblem.map(problem -> text + "; " + problem).orElse(text);
  }

  /**
   * Converts this snapshot to the public type that applications see.
   *
   * @param leader the member ID of the etcd leader, or 0 if the leader is unknown
   */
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
        health.map(known -> withDnsNote(known.reason(verdict))).orElseGet(this::reason),
        members.stream().flatMap(member -> member.status(leader).stream()).toList(),
        health.filter(MemberHealth::isL7LoadBalancer).isPresent());
  }
}
