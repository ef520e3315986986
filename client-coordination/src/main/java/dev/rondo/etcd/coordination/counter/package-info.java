/**
 * The parts of {@code Counter} that keep it from repeating an ID: {@code HighWaterMark} after a
 * restore from a backup, and {@code ReservedIds} in a cloned process.
 */
@NullMarked
package dev.rondo.etcd.coordination.counter;

import org.jspecify.annotations.NullMarked;
