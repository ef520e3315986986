/** Decides when the renewals of a lease are due, without a clock or a stream. Not for users. */
@NullMarked
package dev.rondo.etcd.lease.pace;

import org.jspecify.annotations.NullMarked;
