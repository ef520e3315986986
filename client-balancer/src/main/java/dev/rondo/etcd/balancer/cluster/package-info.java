/**
 * Learns about the cluster from the reports of each {@code ConnectedMember}. Not for users.
 *
 * <p>{@code ClusterAdmission} decides which cluster is used ({@code
 * docs/decisions/connections.md}), and {@code LeaderMonitor} finds its leader ({@code
 * docs/decisions/failover.md}). {@code AlarmMonitor} tracks its alarms. {@code KnownCluster} keeps
 * all three when a channel is replaced.
 */
@NullMarked
package dev.rondo.etcd.balancer.cluster;

import org.jspecify.annotations.NullMarked;
