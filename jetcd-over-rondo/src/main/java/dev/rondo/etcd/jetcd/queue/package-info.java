/** The queues of keys behind locks and elections. Start at {@code Queues}. */
@NullMarked
package dev.rondo.etcd.jetcd.queue;

import org.jspecify.annotations.NullMarked;
