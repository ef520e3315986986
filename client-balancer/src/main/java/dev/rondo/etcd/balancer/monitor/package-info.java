/**
 * Compares the members, and moves attempts away from those that cannot serve them. Not for users.
 *
 * <p>{@code HealthMonitor} has the tick. {@code SilenceDetector} finds members that do not respond,
 * {@code IsolationDetector} those without a quorum, and {@code LostWriteDetector} writes that the
 * cluster has lost. What counts as which is in the package {@code health}.
 *
 * <p>{@code LatencyMonitor} has late reads copied, and its {@code SlowMemberDetector}s find slow
 * members, by the rules of the package {@code latency}.
 */
@NullMarked
package dev.rondo.etcd.balancer.monitor;

import org.jspecify.annotations.NullMarked;
