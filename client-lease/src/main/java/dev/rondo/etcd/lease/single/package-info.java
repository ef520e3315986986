/** Renews a lease by a call of its own, outside the shared streams. Not for users. */
@NullMarked
package dev.rondo.etcd.lease.single;

import org.jspecify.annotations.NullMarked;
