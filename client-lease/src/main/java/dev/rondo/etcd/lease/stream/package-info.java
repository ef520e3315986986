/** The streams that carry renewals, which know leases only by their ids. Not for users. */
@NullMarked
package dev.rondo.etcd.lease.stream;

import org.jspecify.annotations.NullMarked;
