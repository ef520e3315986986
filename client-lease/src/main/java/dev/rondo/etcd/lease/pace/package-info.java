/**
 * Internal: calculates when the renewals of a lease are due, independently of any clock or stream.
 * See {@link dev.rondo.etcd.lease.pace.RenewalPace}.
 */
@NullMarked
package dev.rondo.etcd.lease.pace;

import org.jspecify.annotations.NullMarked;
