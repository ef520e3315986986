/**
 * The thresholds and budgets of the failover: how long the client waits before it suspects a
 * member, and how much extra load it may put on etcd. This package is internal.
 *
 * <p>Start with {@code Limits}, which holds all the numbers. With the default settings, a member
 * that stops responding to a call is probed after 100 ms, avoided after 200 ms and disconnected
 * after 600 ms, provided that another member responds. The rules that apply the numbers are in the
 * package {@code health}.
 *
 * <p>Measurements can extend the thresholds: {@code ResponseTime} tracks how long probes take,
 * {@code RecentCalls} how long calls take, and {@code Uploads} the network bandwidth. A slow login
 * extends the thresholds too. Actions that add load to etcd, such as retries and hedged reads, are
 * rate-limited by a {@code Budget}.
 */
@NullMarked
package dev.rondo.etcd.balancer.limits;

import org.jspecify.annotations.NullMarked;
