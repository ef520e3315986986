/**
 * The evidence about one member, and its verdict. These classes do no I/O. Not for users.
 *
 * <p>Start with {@code MemberHealth}. {@code LivenessState} says whether the member is silent,
 * within the limits of {@code LivenessSettings}; its {@code isOvertaken} says why a write still
 * waits there. {@code Freshness} says when the member was last current, and {@code QuorumState}
 * whether it may have lost its quorum. {@code PendingWrite} decides about a write, and {@code
 * Uploads} how long large requests may take to arrive. All count the ticks of a {@code TickClock}.
 *
 * <p>The reasons are in {@code failover.md} and {@code writes.md} in {@code docs/decisions}.
 */
@NullMarked
package dev.rondo.etcd.balancer.health;

import org.jspecify.annotations.NullMarked;
