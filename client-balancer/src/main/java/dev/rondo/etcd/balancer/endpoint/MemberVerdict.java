package dev.rondo.etcd.balancer.endpoint;

/**
 * The client's current assessment of one member's health. The verdict decides whether the member
 * gets new calls, and whether the calls and watches that are waiting there fail over.
 *
 * <pre>{@code
 * for (EndpointStatus status : connection.endpoints()) {
 *   if (status.verdict() != MemberVerdict.HEALTHY) {
 *     System.out.println(status.endpoint() + ": " + status.reason());
 *   }
 * }
 * }</pre>
 *
 * <p>The client prefers members that are {@link #HEALTHY} or {@link #SLOW}. If there are none, it
 * uses all connected members that are not {@link #SILENT}. It judges the members by their responses
 * to calls and to <em>probes</em>, which are small test requests.
 *
 * <p>A verdict ends as soon as the member responds normally again. It is also discarded with the
 * TCP connection, so a member is judged from scratch after a reconnect. For the effect of each kind
 * of failure on an application, see "When a member fails" in Rondo's manual ({@code
 * docs/guide/when-a-member-fails.md}).
 */
public enum MemberVerdict {
  /** The client has detected no problem with the member. */
  HEALTHY,
  /**
   * The member answers reads more slowly than the other members, so reads and new watches prefer
   * other members. Only the policy {@link PickPolicy#QUICKEST} detects slow members.
   */
  SLOW,
  /**
   * This client has asked the member to defragment its database. The member serves no other
   * requests until it has finished, so calls prefer other members.
   */
  DEFRAGMENTING,
  /**
   * The member has not answered a watch heartbeat for 2 s, so its watches may be out of date, but
   * no other member is known to be more up to date. A watch heartbeat is a small linearizable read
   * that the client regularly sends to the member that serves its watches.
   */
  STALE,
  /**
   * The member may have lost contact with a majority of the cluster. Either it reports that it has
   * no leader, or a write or an authentication request is overdue there and the member does not
   * answer a linearizable read either. This verdict does not say whether the other members have a
   * quorum.
   *
   * <p>Calls prefer other members. If this member is the leader, the client holds new writes back
   * until the member has confirmed its quorum or a new leader has been elected.
   */
  NO_QUORUM,
  /**
   * The member is lagging: it does not answer linearizable reads, while other members do. Watches
   * and linearizable reads fail over to other members.
   */
  BEHIND,
  /**
   * The member cannot confirm a quorum, while other members can, so it is probably partitioned from
   * the cluster. This verdict combines the evidence and the effects of {@link #NO_QUORUM} and
   * {@link #BEHIND}.
   */
  ISOLATED,
  /**
   * The member's data may be damaged. Either etcd has raised the {@code CORRUPT} alarm for it, or
   * the member has confirmed an older revision than the client has seen at another member. Reads
   * and watches go to other members, and a linearizable read returns this member's data only if a
   * second member has the same data.
   */
  CORRUPT,
  /**
   * The member does not respond to a probe although its TCP connection is open, while another
   * member does respond. It may be frozen, or partitioned from the client. The member gets no new
   * calls, and the calls that can be retried fail over.
   */
  SILENT,
  /** The client has no connection to the member, and keeps trying to connect. */
  NOT_CONNECTED
}
