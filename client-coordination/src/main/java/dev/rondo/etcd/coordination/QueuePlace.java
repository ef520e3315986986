package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import java.util.List;

/**
 * Where a contender stood in its queue at {@code revision}.
 *
 * @param older the keys that the contender has to wait for, oldest first
 * @param position 1 if no other waiter is ahead of the contender
 */
record QueuePlace(List<KeyValue> older, long position, Revision revision) {}
