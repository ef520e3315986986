/**
 * Runs the fault detection, and fails over calls and streams according to each member's verdict.
 * Internal; not for use by applications.
 *
 * <p>Start with {@code HealthMonitor}, which has all members judged every 50 ms. {@code CallMover}
 * fails over calls, and {@code StreamMover} fails over streams. {@code LatencyMonitor} hedges
 * overdue reads and finds slow members, using the rules in the package {@code latency}.
 */
@NullMarked
package dev.rondo.etcd.balancer.monitor;

import org.jspecify.annotations.NullMarked;
