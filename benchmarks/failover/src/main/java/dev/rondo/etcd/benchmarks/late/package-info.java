/**
 * Measures how late the events of a watch are when its follower fails. Start with {@code
 * LateEventsBenchmark}.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.late;

import org.jspecify.annotations.NullMarked;
