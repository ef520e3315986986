/**
 * Measures what short pauses and restarts cost. Start with {@link
 * dev.rondo.etcd.benchmarks.routine.RoutineBenchmark}.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.routine;

import org.jspecify.annotations.NullMarked;
