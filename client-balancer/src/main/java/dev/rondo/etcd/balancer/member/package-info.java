/**
 * The connected members: what the client knows about them, which probes it sends them, and how
 * calls and streams fail over between them. This package is internal.
 *
 * <p>Start with {@code ConnectedMember}, which represents the member at the other end of one TCP
 * connection.
 *
 * <ul>
 *   <li>{@code ProbeSchedule} decides when a member gets a probe. {@code ProbeRequest} lists the
 *       requests, and {@code ProbeCredentials} decides which token a request carries.
 *   <li>{@code HealthMonitor} has the members judged at each tick. {@code CallFailover} and {@code
 *       StreamFailover} then act on the verdicts. {@code LatencyMonitor} hedges overdue reads and
 *       finds slow members. See {@code docs/decisions/failover.md}.
 *   <li>{@code ClusterAdmission} rejects members of other clusters. See {@code
 *       docs/decisions/connections.md} and {@code docs/decisions/restore.md}.
 *   <li>{@code LeaderMonitor} finds out which member is the leader, and {@code AlarmMonitor} tracks
 *       etcd's alarms. {@code KnownCluster} keeps their results when the client replaces its gRPC
 *       channel.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.member;

import org.jspecify.annotations.NullMarked;
