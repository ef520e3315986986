/**
 * Acts on the verdicts about members. Not for users.
 *
 * <p>{@code HealthMonitor} has the tick. {@code CallMover} and {@code StreamMover} send attempts
 * elsewhere. {@code LatencyMonitor} finds late reads and slow members, by the rules of the package
 * {@code latency}.
 */
@NullMarked
package dev.rondo.etcd.balancer.monitor;

import org.jspecify.annotations.NullMarked;
