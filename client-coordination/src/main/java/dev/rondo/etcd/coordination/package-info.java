/**
 * Distributed locks, leader election, group membership, service discovery and counters. Start with
 * {@link dev.rondo.etcd.coordination.CoordinationClient}.
 *
 * <p>For maintainers: locks, semaphores and elections all use a queue of keys in etcd, in which the
 * oldest key holds the lock. These internal classes implement it:
 *
 * <ul>
 *   <li>{@code Contender} is one attempt to acquire a lock. It joins the queue and waits for its
 *       turn, within the time limits of its {@code ContenderTimer}.
 *   <li>{@code QueueJoin} puts the contender's key, {@code PlaceReader} reads which keys are older,
 *       and {@code OlderKeysWait} waits for their deletion.
 *   <li>{@code recheck.QueueRecheck} bounds every wait, in case a watch loses an event.
 *   <li>{@code QueueRole} defines the key format, and which older keys a contender has to wait for.
 *   <li>{@code mirror.QueueMirror} lets many contenders of one client wait on a single watch.
 *   <li>{@code QueueKey} detects the loss of a contender's key, and makes sure that the key is
 *       deleted in the end.
 *   <li>{@code LeftoverKeys} finds keys that a restore or a late put has brought back, or that a
 *       copy of the process has created.
 *   <li>{@code LossNotifier} gives a holder time to stop before the client deletes the key of a
 *       lost lock.
 *   <li>{@code Acquisition} passes the lock to the application, or releases it if the application
 *       has given up. {@code LockedWork} also releases the lock after asynchronous work.
 * </ul>
 *
 * <p>Their mutable state is mostly confined to the <em>task loop</em>, {@code Recipes.tasks}, which
 * runs one task at a time.
 */
@NullMarked
package dev.rondo.etcd.coordination;

import org.jspecify.annotations.NullMarked;
