/**
 * When a member counts as unresponsive, a call as stuck and a write as lost. These classes weigh
 * evidence, and do no I/O. Not for users.
 *
 * <p>{@code LivenessState} decides about a connection, within the limits of {@code
 * LivenessSettings}; its {@code isOvertaken} says why a write still waits at a silent member.
 * {@code PendingWrite} decides about a write. All count the ticks of a {@code TickClock}.
 *
 * <p>The reasons are in {@code docs/decisions/liveness.md} and {@code
 * docs/decisions/lost-writes.md}.
 */
@NullMarked
package dev.rondo.etcd.balancer.health;

import org.jspecify.annotations.NullMarked;
