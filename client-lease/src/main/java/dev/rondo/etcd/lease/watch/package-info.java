/**
 * Notices changes of the keys that are bound to leases; start with {@link
 * dev.rondo.etcd.lease.watch.BoundKeyWatcher}. Not for applications.
 */
@NullMarked
package dev.rondo.etcd.lease.watch;

import org.jspecify.annotations.NullMarked;
