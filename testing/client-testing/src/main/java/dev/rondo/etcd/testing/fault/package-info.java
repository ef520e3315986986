/** Faults of a member that leave its connections open, such as those of its disk. */
@NullMarked
package dev.rondo.etcd.testing.fault;

import org.jspecify.annotations.NullMarked;
