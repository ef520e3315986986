/**
 * Internal: watches the keys that are bound to self-healing leases, so that the client notices when
 * they are changed or deleted. Start with {@link dev.rondo.etcd.lease.watch.BoundKeyWatcher}.
 */
@NullMarked
package dev.rondo.etcd.lease.watch;

import org.jspecify.annotations.NullMarked;
