/**
 * From the evidence about members to their verdicts. These classes do no I/O. Not for users.
 *
 * <p>Start with {@code Judge}. At each tick it gets a {@code MemberEvidence} for each connection,
 * and returns a {@code Ruling}. Its {@code SilenceRules} find members that do not respond, {@code
 * LagRules} those that are not current, and {@code QuorumRules} those that may have lost their
 * quorum. Other packages see only {@code MemberHealth}.
 *
 * <p>The reasons are in {@code failover.md} and {@code writes.md} in {@code docs/decisions}.
 */
@NullMarked
package dev.rondo.etcd.balancer.health;

import org.jspecify.annotations.NullMarked;
