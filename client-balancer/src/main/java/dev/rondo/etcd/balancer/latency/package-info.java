/**
 * When a member counts as slow, and a read as late. These classes weigh measurements, and do no
 * I/O. Not for users.
 *
 * <p>Each connection has a {@code MemberLatency} for each {@code ReadPath}. Reads only raise a
 * doubt, because their size is unknown. A {@code LatencyComparison} of equal probes decides. The
 * numbers are in {@code SlowLimits}.
 *
 * <p>The reasons are in {@code docs/decisions/failover.md}.
 */
@NullMarked
package dev.rondo.etcd.balancer.latency;

import org.jspecify.annotations.NullMarked;
