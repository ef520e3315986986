/**
 * Locks, elections, groups, service registries and counters. Begin with {@link
 * dev.rondo.etcd.coordination.CoordinationClient}.
 *
 * <p>Locks, semaphores and elections are queues of keys, which {@code Contender} joins and waits
 * in, for as long as its {@code ContenderTimer} allows.
 *
 * <p>{@code QueueRole} says for which older keys it waits, {@code QueueKey} removes its key
 * whatever happens, and {@code LeftoverKeys} finds those of a restore or a copy. {@code
 * holder.LossNotifier} lets a holder stop before the client deletes the key of a lost lock. {@code
 * Delivery} hands results to the application, or releases them if that has given up.
 */
@NullMarked
package dev.rondo.etcd.coordination;

import org.jspecify.annotations.NullMarked;
