/**
 * Probes members, and moves calls away from those that cannot serve them. Not for users.
 *
 * <p>{@code MemberProbes} sends the probes. At each tick, {@code LivenessMonitor} probes quiet
 * connections and disconnects unresponsive ones, {@code IsolationDetector} moves calls away from a
 * member without a quorum, and {@code LostWriteDetector} ends writes that the cluster has lost.
 * What counts as which is in the package {@code liveness}.
 *
 * <p>{@code LatencyMonitor} has late reads copied, and its {@code SlowMemberDetector}s find slow
 * members, by the rules of the package {@code latency}.
 */
@NullMarked
package dev.rondo.etcd.balancer.probe;

import org.jspecify.annotations.NullMarked;
