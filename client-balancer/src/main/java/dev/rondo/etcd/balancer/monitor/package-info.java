/**
 * Compares the members, and moves attempts away from those that cannot serve them. Not for users.
 *
 * <p>{@code HealthMonitor} has the tick. {@code SilenceDetector} finds members that do not respond,
 * {@code LagDetector} those that are not current, and {@code Heartbeat} asks for the sake of quiet
 * streams. {@code OverdueWriteDetector} and {@code LostWriteDetector} look after writes, and {@code
 * VoidTokenDetector} after requests with a token from before a restore. Their evidence is in the
 * package {@code health}. {@code CallMover} and {@code StreamMover} act on the verdicts.
 *
 * <p>{@code LatencyMonitor} has late reads copied, and its {@code SlowMemberDetector}s find slow
 * members, by the rules of the package {@code latency}.
 */
@NullMarked
package dev.rondo.etcd.balancer.monitor;

import org.jspecify.annotations.NullMarked;
