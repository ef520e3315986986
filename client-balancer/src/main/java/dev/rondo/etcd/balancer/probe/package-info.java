/**
 * Probes members, and moves calls away from those that cannot serve them. Not for users.
 *
 * <p>{@code MemberProbes} sends the probes. At each tick, {@code LivenessMonitor} probes quiet
 * connections and disconnects unresponsive ones, {@code SlowReadMover} moves reads, and {@code
 * LostWriteDetector} ends writes that the cluster has lost. What counts as which is in the package
 * {@code liveness}.
 */
@NullMarked
package dev.rondo.etcd.balancer.probe;

import org.jspecify.annotations.NullMarked;
