/**
 * Decides when a member counts as slow, and when a read is overdue. These classes only evaluate
 * measurements, and do no I/O. This package is internal.
 *
 * <p>Each connection has one {@code MemberLatency} for each {@code ReadPath}. Slow reads only raise
 * a suspicion, because the client does not know how much work a read involved. A {@code
 * LatencyComparison} then decides, based on identical probes to all members. It usually takes eight
 * rounds, or about 200 ms, to mark a member as slow. The thresholds are in {@code
 * Limits.SlowLimits}, and {@code SlowMemberDetector} in the package {@code monitor} sends the
 * probes.
 *
 * <p>{@code docs/decisions/failover.md} explains the design.
 */
@NullMarked
package dev.rondo.etcd.balancer.latency;

import org.jspecify.annotations.NullMarked;
