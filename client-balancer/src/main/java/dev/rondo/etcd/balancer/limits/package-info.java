/**
 * How long the failover waits, and how much it may do. Not for users.
 *
 * <p>{@code Limits} has all numbers. Three kinds of estimate may extend them: {@code ResponseTime}
 * for probes, {@code RecentCalls} for calls, and {@code Uploads} for the speed of the line. So may
 * a slow login. Whatever adds load to etcd pays from a {@code Budget}.
 */
@NullMarked
package dev.rondo.etcd.balancer.limits;

import org.jspecify.annotations.NullMarked;
