package dev.rondo.etcd.balancer.endpoint;

import dev.rondo.etcd.api.MemberId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of one endpoint's connection state and of its member's health, as returned
 * by {@code Connection.endpoints()}.
 *
 * <p>An endpoint may lead to several members, for example if it is the address of a load balancer.
 * The endpoint is then connected as long as any of its {@code members} is, and the components from
 * {@code member} to {@code reason} describe the first of those members.
 *
 * @param endpoint the endpoint
 * @param state the state of the connection to the endpoint
 * @param since when the endpoint entered that state
 * @param lastFailure why the connection was lost, or why the last connection attempt failed. While
 *     the endpoint is connected, this is empty unless an attempt to reconnect with new TLS
 *     credentials has failed
 * @param inFlight the number of calls and streams in flight
 * @param member the ID of the member at this endpoint; empty while the endpoint is not connected,
 *     and if the server does not report an ID
 * @param isLearner whether the member is a learner (a non-voting member), according to its latest
 *     status
 * @param isLeader whether the member is the etcd leader, according to the latest status of all
 *     members. The client asks a member for its status when it connects to that member, when
 *     another member is disconnected, and when a response shows a new Raft term
 * @param slowBy how much longer the member takes than the fastest member; empty unless reads avoid
 *     the member because it is slow. Only the policy {@link PickPolicy#QUICKEST} measures this
 * @param verdict the client's current assessment of the member's health
 * @param reason a one-line explanation of the verdict, followed by a note if DNS is slow or failing
 *     for the endpoint's host. It is meant for people, and its wording may change
 * @param members the connected members behind this endpoint, oldest connection first; empty if the
 *     server does not report a member ID, and behind an L7 (gRPC) load balancer
 * @param balancesRequests whether the endpoint is an L7 (gRPC) load balancer, such as nginx or a
 *     service mesh. The client concludes this when several members have responded over one TCP
 *     connection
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
  /** Creates a status with an immutable copy of {@code members}. */
  public EndpointStatus {
    members = List.copyOf(members);
  }

  /** The state of the connection to an endpoint. */
  public enum State {
    /** The endpoint can receive requests. */
    CONNECTED,
    /** A connection attempt is in progress. */
    CONNECTING,
    /**
     * The last connection attempt has failed. The client normally tries again within 0.5 s. While
     * it does not urgently need the member, it may back off for up to 5 s.
     */
    DISCONNECTED
  }
}
