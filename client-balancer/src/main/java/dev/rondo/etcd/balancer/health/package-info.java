/**
 * Decides whether each connected member is healthy. These classes turn observations (the evidence)
 * into a verdict for each member, such as {@code HEALTHY} or {@code SILENT}, and into the actions
 * that should follow. They do no I/O: the package {@code monitor} sends the probes, fails calls
 * over and disconnects. This package is internal.
 *
 * <p>Start with {@code Judge}. Every 50 ms (one tick) it receives a {@code MemberEvidence} for each
 * connection, and returns a {@code Ruling} for each. It runs three sets of rules in this order. The
 * times are the defaults from {@code Limits}, and count from when the affected call was sent.
 *
 * <ol>
 *   <li>{@code SilenceRules} finds members that do not respond. A frozen member is probed after 100
 *       ms, gets the verdict {@code SILENT} after 200 ms, and is disconnected after 600 ms. If no
 *       other member responds either, or if the member still answers gRPC health checks, the
 *       disconnect comes after 3.1 s.
 *   <li>{@code QuorumRules} finds members that may have lost their quorum. A member that does not
 *       answer a write is probed after 250 ms, and gets the verdict {@code NO_QUORUM} after 350 ms.
 *   <li>{@code LagRules} finds members that respond but are not up to date. A member that does not
 *       answer a linearizable read is probed after 100 ms, and gets the verdict {@code BEHIND}
 *       after 250 ms if other members answer their probes.
 * </ol>
 *
 * <p>Other packages use a connection's {@code MemberHealth} to report evidence and to read the
 * verdict. {@code PendingWrite} detects lost writes. {@code StreamFreshness} and {@code
 * StreamProgress} track how up to date a watch stream is.
 *
 * <p>{@code failover.md} and {@code writes.md} in {@code docs/decisions} explain the design.
 */
@NullMarked
package dev.rondo.etcd.balancer.health;

import org.jspecify.annotations.NullMarked;
