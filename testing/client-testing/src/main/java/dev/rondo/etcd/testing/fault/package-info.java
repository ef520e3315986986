/** The faults of real members: {@link dev.rondo.etcd.testing.fault.Fault} lists them. */
@NullMarked
package dev.rondo.etcd.testing.fault;

import org.jspecify.annotations.NullMarked;
