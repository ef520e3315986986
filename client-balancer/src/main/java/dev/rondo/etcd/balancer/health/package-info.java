/**
 * Decides whether each connected member is healthy. These classes turn observations (the evidence)
 * into a verdict for each member, such as {@code HEALTHY} or {@code SILENT}, and into the actions
 * that should follow. They do no I/O: the package {@code member} sends the probes, fails calls over
 * and disconnects. This package is internal.
 *
 * <p>Start with {@code Judge}, which takes its thresholds from {@code Limits}. {@code
 * ARCHITECTURE.md} says how long each verdict takes, and {@code failover.md} and {@code writes.md}
 * in {@code docs/decisions} explain the design.
 *
 * <ul>
 *   <li>Other packages use a connection's {@code MemberHealth} to report evidence and to read the
 *       verdict.
 *   <li>{@code LatencyComparison} decides which members are slow, based on identical probes to all
 *       members.
 *   <li>{@code PendingWrite} detects lost writes.
 *   <li>{@code StreamFreshness} and {@code StreamProgress} track how up to date a watch stream is.
 *   <li>Measurements can extend the thresholds: {@code ResponseTime} tracks how long probes take,
 *       {@code RecentCalls} how long calls take, and {@code Uploads} the network bandwidth.
 *   <li>A {@code Budget} limits each action that adds load to etcd, such as retries and hedged
 *       reads.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.health;

import org.jspecify.annotations.NullMarked;
