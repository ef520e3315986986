/**
 * Implements jetcd's locks and elections in the client, as queues of keys. Start with {@code
 * Queues}. A {@code QueueWait} waits for one key to reach the head of its queue, and {@code
 * KeyRemovals} deletes keys.
 */
@NullMarked
package dev.rondo.etcd.jetcd.queue;

import org.jspecify.annotations.NullMarked;
