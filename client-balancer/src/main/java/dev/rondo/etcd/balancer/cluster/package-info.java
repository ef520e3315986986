/**
 * Tracks what the client knows about the etcd cluster as a whole: its cluster ID, its Raft leader
 * and its alarms. The information comes from the status that each connected member reports. This
 * package is internal.
 *
 * <p>Start with {@code ConnectedMember}, which holds the latest report of one member. Three classes
 * use the reports:
 *
 * <ul>
 *   <li>{@code ClusterAdmission} decides which cluster the client uses, and rejects members of
 *       other clusters. See {@code docs/decisions/connections.md} and {@code
 *       docs/decisions/restore.md}.
 *   <li>{@code LeaderMonitor} finds out which member is the leader. See {@code
 *       docs/decisions/failover.md}.
 *   <li>{@code AlarmMonitor} tracks etcd's alarms, such as {@code NOSPACE} and {@code CORRUPT}.
 * </ul>
 *
 * <p>These classes store their results in {@code KnownCluster}, which survives when the client
 * replaces its gRPC channel.
 */
@NullMarked
package dev.rondo.etcd.balancer.cluster;

import org.jspecify.annotations.NullMarked;
