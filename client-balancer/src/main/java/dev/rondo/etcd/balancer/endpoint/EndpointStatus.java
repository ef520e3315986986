package dev.rondo.etcd.balancer.endpoint;

import dev.rondo.etcd.api.MemberId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The current status of one endpoint.
 *
 * <p>An endpoint may stand for several {@code members}. It is connected while any of them is, and
 * the components from {@code member} to {@code reason} are about the first.
 *
 * @param endpoint the endpoint
 * @param state the state of its connection
 * @param since when it entered that state
 * @param lastFailure why it was disconnected, or why the last attempt to connect failed; empty once
 *     it is connected again. While it is connected: why a connection with new credentials failed
 * @param inFlight the number of calls and streams in flight
 * @param member the member at this endpoint; empty while it is not connected, and for servers that
 *     do not report it
 * @param isLearner whether that member is a learner, according to its latest report
 * @param isLeader whether that member is the leader, according to the latest reports of all
 *     members. Members are probed when they are connected, when another one is disconnected, and
 *     when a response shows a new term.
 * @param slowBy how much longer than the quickest member this one takes, if reads avoid it for that
 *     reason. Only {@link PickPolicy#QUICKEST} measures that.
 * @param verdict what the client thinks of the member
 * @param reason the evidence for that verdict, in one line for people. The text may change.
 * @param members the members behind this endpoint that have a connection, the oldest connection
 *     first; empty for servers that do not report their member, and for a balancer of requests
 * @param balancesRequests whether several members have responded over one connection, as they do
 *     behind nginx or a service mesh
 */
public record EndpointStatus(
    Endpoint endpoint,
    State state,
    Instant since,
    Optional<EndpointFailure> lastFailure,
    int inFlight,
    Optional<MemberId> member,
    boolean isLearner,
    boolean isLeader,
    Optional<Duration> slowBy,
    MemberVerdict verdict,
    String reason,
    List<ReachedMember> members,
    boolean balancesRequests) {
  /** Copies the list. */
  public EndpointStatus {
    members = List.copyOf(members);
  }

  /** Creates the status of an endpoint that stands for at most one member. */
  public EndpointStatus(
      Endpoint endpoint,
      State state,
      Instant since,
      Optional<EndpointFailure> lastFailure,
      int inFlight,
      Optional<MemberId> member,
      boolean isLearner,
      boolean isLeader,
      Optional<Duration> slowBy,
      MemberVerdict verdict,
      String reason) {
    this(
        endpoint,
        state,
        since,
        lastFailure,
        inFlight,
        member,
        isLearner,
        isLeader,
        slowBy,
        verdict,
        reason,
        member
            .map(id -> new ReachedMember(id, isLearner, isLeader, inFlight, verdict, reason))
            .stream()
            .toList(),
        false);
  }

  /** Creates a status whose verdict follows from the other components, and has no reason. */
  public EndpointStatus(
      Endpoint endpoint,
      State state,
      Instant since,
      Optional<EndpointFailure> lastFailure,
      int inFlight,
      Optional<MemberId> member,
      boolean isLearner,
      boolean isLeader,
      Optional<Duration> slowBy) {
    this(
        endpoint,
        state,
        since,
        lastFailure,
        inFlight,
        member,
        isLearner,
        isLeader,
        slowBy,
        verdict(state, slowBy),
        "");
  }

  /** Creates the status of an endpoint that is not slow. */
  public EndpointStatus(
      Endpoint endpoint,
      State state,
      Instant since,
      Optional<EndpointFailure> lastFailure,
      int inFlight,
      Optional<MemberId> member,
      boolean isLearner,
      boolean isLeader) {
    this(
        endpoint,
        state,
        since,
        lastFailure,
        inFlight,
        member,
        isLearner,
        isLeader,
        Optional.empty());
  }

  private static MemberVerdict verdict(State state, Optional<Duration> slowBy) {
    if (state != State.CONNECTED) {
      return MemberVerdict.NOT_CONNECTED;
    }
    return slowBy.isPresent() ? MemberVerdict.SLOW : MemberVerdict.HEALTHY;
  }

  /** The state of the connection to an endpoint. */
  public enum State {
    /** The endpoint can receive requests. */
    CONNECTED,
    /** A connection attempt is in progress. */
    CONNECTING,
    /** The last connection attempt failed; the next one starts within half a second. */
    DISCONNECTED
  }
}
