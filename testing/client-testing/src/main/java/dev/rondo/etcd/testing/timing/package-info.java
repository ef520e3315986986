/** Checks of real time that allow for a busy machine. */
@NullMarked
package dev.rondo.etcd.testing.timing;

import org.jspecify.annotations.NullMarked;
